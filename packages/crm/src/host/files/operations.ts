/** Sends requests for files to one node, whichever way it is reached. */
import { fail, ok, type Result } from '@holdfast/base';
import type { CrmShell } from '../../core/shell.ts';
import {
  type ClusterHost,
  type ClusterHostAccess,
  crmOnHost,
  findClusterHosts,
  THIS_HOST,
} from '../cluster-hosts.ts';
import {
  type CommandResult,
  type Conversations,
  outputOfCommand,
  runOnMember,
} from '../member-command.ts';
import { compress, compressedLength, expand } from './compression.ts';
import { performFileRequest } from './local/serve.ts';
import {
  ANY_PATH_VARIABLE,
  type FileNode,
  type FileRequest,
  type RequestHeader,
} from './requests.ts';

const FILE_REQUEST_MS_MAX = 10 * 60_000;

type MemberOptions = {
  readonly resources?: readonly string[] | undefined;
  readonly avoidsSsh?: true;
  readonly conversations?: Conversations;
};

type ServerCommand = { readonly words: readonly string[]; readonly input: Buffer };

export function directFileNode(name: string, access: ClusterHostAccess, root = '/'): FileNode {
  if (access !== THIS_HOST)
    return remoteFileNode(name, {}, (command) => runOverSsh(access, root, command));
  const request: FileNode['request'] = async (request, content) =>
    named(name, await performFileRequest(root, request, content));
  return { name, isThisHost: true, request };
}

/** Through the daemons, only the listed files of `resources` (default: all) can be reached. */
export function memberFileNode(
  shell: CrmShell,
  host: ClusterHost,
  options: MemberOptions = {},
): FileNode {
  const { root } = shell.options;
  if (host.isLocal) return directFileNode(host.name, THIS_HOST, root);
  const { resources, conversations: open } = options;
  return remoteFileNode(
    host.name,
    { resources, staysOpen: open !== undefined },
    (command, { operation }) =>
      runOnMember(shell, host, {
        ...command,
        overSsh: options.avoidsSsh ? null : (ssh) => runOverSsh(ssh, root, command),
        isChange: ['install', 'upload'].includes(operation),
        conversation: open && { open, lengthOf: compressedLength },
      }),
  );
}

/** Returns this node paired with each other node that is not `absent`. */
export async function findFilePeers(
  shell: CrmShell,
  absent: readonly string[],
  options: MemberOptions,
): Promise<Result<readonly (readonly [FileNode, FileNode])[], string>> {
  const hosts = await findClusterHosts(shell);
  if (!hosts.ok) return hosts;
  const own = hosts.value.find(({ isLocal }) => isLocal);
  if (own === undefined)
    return fail(`run this command on ${hosts.value.map(({ name }) => name).join(' or ')}`);
  const peers = hosts.value.filter((each) => each !== own && !absent.includes(each.name));
  return ok(
    peers.map((peer) => [memberFileNode(shell, own), memberFileNode(shell, peer, options)]),
  );
}

/** 0.6.0 cannot expand a request, so requests are compressed only after the node has compressed a response. */
function remoteFileNode(
  name: string,
  fields: Pick<RequestHeader, 'resources' | 'staysOpen'>,
  run: (command: ServerCommand, request: FileRequest) => Promise<CommandResult>,
): FileNode {
  let knowsBrotli = false;
  const request: FileNode['request'] = async (request, content) => {
    const { words, input } = fileServerCommand(
      { ...request, ...fields, acceptsBrotli: true },
      content,
    );
    const output = outputOfCommand(
      await run({ words, input: knowsBrotli ? compress(input) : input }, request),
    );
    knowsBrotli ||= output.ok && compressedLength(output.value) !== undefined;
    return named(name, output.ok ? expand(output.value) : output);
  };
  return { name, isThisHost: false, request };
}

export function fileServerCommand(
  request: object,
  archive: Buffer = Buffer.alloc(0),
): ServerCommand {
  const header = Buffer.from(`${JSON.stringify({ ...request, archiveBytes: archive.length })}\n`);
  return { words: ['cluster', 'files'], input: Buffer.concat([header, archive]) };
}

function named(node: string, output: Result<Buffer, string>): Result<Buffer, string> {
  return output.ok ? output : fail(`${node}: ${output.fault}`);
}

function runOverSsh(
  access: ClusterHostAccess,
  root: string,
  { words, input }: ServerCommand,
): Promise<CommandResult> {
  const command = ['env', `${ANY_PATH_VARIABLE}=1`, ...crmOnHost(['--root', root, ...words])];
  return access.run(command, { input, timeoutMs: FILE_REQUEST_MS_MAX });
}
