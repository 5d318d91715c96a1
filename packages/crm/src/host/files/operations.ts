/** Sends requests for files to one node, whichever way it is reached. */
import { fail, type Result } from '@holdfast/base';
import type { CrmShell } from '../../core/shell.ts';
import {
  type ClusterHost,
  type ClusterHostAccess,
  crmOnHost,
  THIS_HOST,
} from '../cluster-hosts.ts';
import { type CommandResult, outputOfCommand, runOnMember } from '../member-command.ts';
import { performFileRequest } from './local/serve.ts';
import type { FileRequest } from './requests.ts';

export type FileNode = {
  readonly name: string;
  /** Set if this process can read the node's files itself. */
  readonly isThisHost: boolean;
  readonly request: (request: FileRequest, content?: Buffer) => Promise<Result<Buffer, string>>;
};

/** Lets `cluster files` serve any path. Someone who can log in can set it, but a request through the daemons cannot. */
export const ANY_PATH_VARIABLE = 'HOLDFAST_SERVES_ANY_PATH';

const FILE_REQUEST_MS_MAX = 10 * 60_000;

export function directFileNode(name: string, access: ClusterHostAccess, root = '/'): FileNode {
  const isThisHost = access === THIS_HOST;
  const request: FileNode['request'] = async (request, content) =>
    named(
      name,
      isThisHost
        ? await performFileRequest(root, request, content)
        : outputOfCommand(await requestOverSsh(access, root, request, content)),
    );
  return { name, isThisHost, request };
}

/** Through the daemons, only the listed files of `resources` (default: all) can be reached. */
export function memberFileNode(
  shell: CrmShell,
  host: ClusterHost,
  options: { readonly resources?: readonly string[] | undefined; readonly avoidsSsh?: true } = {},
): FileNode {
  const { root } = shell.options;
  if (host.isLocal) return directFileNode(host.name, THIS_HOST, root);
  const request: FileNode['request'] = async (request, content) => {
    const result = await runOnMember(shell, host, {
      ...fileServerCommand({ ...request, resources: options.resources }, content),
      overSsh: options.avoidsSsh ? null : (ssh) => requestOverSsh(ssh, root, request, content),
      isChange: ['install', 'upload'].includes(request.operation),
    });
    return named(host.name, outputOfCommand(result));
  };
  return { name: host.name, isThisHost: false, request };
}

export function fileServerCommand(
  request: object,
  archive: Buffer = Buffer.alloc(0),
): { readonly words: readonly string[]; readonly input: Buffer } {
  const header = Buffer.from(`${JSON.stringify({ ...request, archiveBytes: archive.length })}\n`);
  return { words: ['cluster', 'files'], input: Buffer.concat([header, archive]) };
}

function named(node: string, output: Result<Buffer, string>): Result<Buffer, string> {
  return output.ok ? output : fail(`${node}: ${output.fault}`);
}

function requestOverSsh(
  access: ClusterHostAccess,
  root: string,
  request: FileRequest,
  content: Buffer | undefined,
): Promise<CommandResult> {
  const { words, input } = fileServerCommand(request, content);
  const command = ['env', `${ANY_PATH_VARIABLE}=1`, ...crmOnHost(['--root', root, ...words])];
  return access.run(command, { input, timeoutMs: FILE_REQUEST_MS_MAX });
}
