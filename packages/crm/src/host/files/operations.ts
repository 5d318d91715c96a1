/** Sends requests for files to one node, whichever way it is reached. */
import { basename, dirname, join } from 'node:path';
import { fail, type Result } from '@holdfast/base';
import type { CrmShell } from '../../core/shell.ts';
import { type ClusterHost, type ClusterHostAccess, THIS_HOST } from '../cluster-hosts.ts';
import { type CommandResult, outputOfCommand, runOnMember } from '../member-command.ts';
import { STATE_DIRECTORY } from '../stored-cib.ts';
import { FILE_COMMANDS } from './scripts.ts';
import { type SyntaxTest, syntaxTestLine } from './syntax-tests.ts';

export type FileState = {
  /** A file, a link or a directory. */
  readonly type: 'f' | 'l' | 'd';
  /** The checksum of a file, or the target of a link. */
  readonly digest: string;
  readonly mode: string;
  /** `USER:GROUP`, as it is compared and set. */
  readonly owner: string;
};

export type FileVersion = FileState & { readonly sizeBytes: number };

export type FileListing = ReadonlyMap<string, FileVersion>;

/** `here` is the version on the source, and `there` that on the destination. */
export type FileChange<Version = FileVersion> = {
  readonly path: string;
  readonly here?: Version | undefined;
  readonly there?: Version | undefined;
};

/** What the destination does after it has switched the files. */
export type AfterCopy = {
  readonly tests?: readonly SyntaxTest[];
  /** The data directories of the PostgreSQL servers to reload. */
  readonly databases?: readonly string[];
};

type InstallRequest = AfterCopy & {
  readonly operation: 'install';
  readonly changes: readonly FileChange<FileState>[];
  readonly backup: string;
  /** Set if the archive was sent in earlier requests. */
  readonly isUploaded?: boolean;
};

export type FileRequest =
  | {
      readonly operation: 'list' | 'read' | 'pack';
      readonly paths: readonly string[];
      /** The paths at which a list stops. If present, the list is detailed. */
      readonly mounts?: readonly string[];
    }
  | { readonly operation: 'upload'; readonly backup: string }
  | InstallRequest
  | { readonly operation: 'recall'; readonly peer: string }
  | { readonly operation: 'remember'; readonly peer: string; readonly replacedDigest: string };

export type FileNode = {
  readonly name: string;
  /** Set if this process can read the node's files itself. */
  readonly isThisHost: boolean;
  readonly request: (request: FileRequest, content?: Buffer) => Promise<Result<Buffer, string>>;
};

/** Backups are kept elsewhere, because a service would read a copy in its configuration directory. */
export const FILE_BACKUPS = '/var/backups/holdfast';

const FILE_REQUEST_MS_MAX = 10 * 60_000;

export function fileBackupDirectory(nowMs: number): string {
  return join(FILE_BACKUPS, new Date(nowMs).toISOString());
}

export function directFileNode(name: string, access: ClusterHostAccess, root = '/'): FileNode {
  return {
    name,
    isThisHost: access === THIS_HOST,
    request: async (request, content) =>
      named(name, await runFileRequest(access, root, request, content)),
  };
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
      overSsh: options.avoidsSsh ? null : (ssh) => runFileRequest(ssh, root, request, content),
      isChange: ['install', 'upload'].includes(request.operation),
    });
    return named(host.name, result);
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

function named(node: string, result: CommandResult): Result<Buffer, string> {
  const output = outputOfCommand(result);
  return output.ok ? output : fail(`${node}: ${output.fault}`);
}

export function runFileRequest(
  access: ClusterHostAccess,
  root: string,
  request: FileRequest,
  content: Buffer = Buffer.alloc(0),
): Promise<CommandResult> {
  const list = fileRequestInput(request);
  const args = argumentsOf(request, root, list.length + content.length, list.length);
  return access.run([...FILE_COMMANDS[request.operation], ...args], {
    input: list.length === 0 ? content : Buffer.concat([list, content]),
    timeoutMs: FILE_REQUEST_MS_MAX,
  });
}

function argumentsOf(
  request: FileRequest,
  root: string,
  inputBytes: number,
  listBytes: number,
): readonly string[] {
  switch (request.operation) {
    case 'list':
      return [join(root, FILE_BACKUPS), request.mounts ? '1' : '0', ...(request.mounts ?? [])];
    case 'read':
    case 'pack':
      return [];
    case 'upload':
      return [uploadPath(request.backup)];
    case 'install':
      return installArguments(request, listBytes);
    case 'recall':
      return [baselinePath(root, request.peer)];
    case 'remember':
      return [baselinePath(root, request.peer), request.replacedDigest, String(inputBytes)];
  }
}

function installArguments(request: InstallRequest, listBytes: number): readonly string[] {
  const { backup, isUploaded = false, tests = [], databases = [] } = request;
  return [
    ...[dirname(backup), backup, String(listBytes), isUploaded ? uploadPath(backup) : '-'],
    ...new Set(tests.flatMap((test) => syntaxTestLine(test) ?? []).map((line) => `test=${line}`)),
    ...databases.map((directory) => `database=${directory}`),
  ];
}

function uploadPath(backup: string): string {
  return join(dirname(backup), `.upload-${basename(backup)}`);
}

function baselinePath(root: string, peer: string): string {
  return join(root, STATE_DIRECTORY, 'baselines', `${encodeURIComponent(peer)}.json`);
}

export function fileRequestInput(request: FileRequest): Buffer {
  return Buffer.from([...fieldsOf(request), ''].join('\0'));
}

function fieldsOf(request: FileRequest): readonly string[] {
  if (request.operation === 'pack') return archiveMembers(request.paths);
  if (request.operation !== 'install') return 'paths' in request ? request.paths : [];
  const stateOf = (file?: FileState): string => (file ? file.type + file.digest : '-');
  return request.changes.flatMap(({ path, here, there }) => [
    ...[path, stateOf(here), stateOf(there)],
    ...[here?.owner ?? '', here?.mode ?? '', '', ''],
  ]);
}

/** A parent is stored as a directory, even if it is a link to one. */
function archiveMembers(paths: readonly string[]): readonly string[] {
  const parents = new Set(paths.flatMap(parentsOf));
  return [...new Set([...parents, ...paths])]
    .sort()
    .map((path) => (parents.has(path) ? `.${path}/.` : `.${path}`));
}

/** Leaves out the root directory. */
export function parentsOf(path: string): readonly string[] {
  const parents = [];
  for (let end = path.lastIndexOf('/'); end > 0; end = path.lastIndexOf('/', end - 1))
    parents.push(path.slice(0, end));
  return parents;
}

/** Returns the nearest of `tops` that is the path or one of its parents. */
export function topOf(tops: Pick<ReadonlySet<string>, 'has'>, path: string): string | undefined {
  return tops.has(path) ? path : parentsOf(path).find((parent) => tops.has(parent));
}
