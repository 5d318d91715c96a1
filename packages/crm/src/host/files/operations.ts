/** Lists, reads, packs and installs files on one node, whichever way it is reached. */
import { dirname, join } from 'node:path';
import { fail, isBelow, isLeftoverFile, ok, type Result } from '@holdfast/base';
import type { CrmShell } from '../../core/shell.ts';
import { type ClusterHost, type ClusterHostAccess, THIS_HOST } from '../cluster-hosts.ts';
import { type CommandResult, outputOfCommand, runOnMember } from '../member-command.ts';
import { FILE_SCRIPTS } from './scripts.ts';

export type FileVersion = {
  /** A file, a link or a directory. */
  readonly type: 'f' | 'l' | 'd';
  /** The checksum of a file, or the target of a link. */
  readonly digest: string;
  readonly modifiedAt: number;
  /** The time of the last change, which may be one of the owner or the mode. */
  readonly changedAt: number;
  readonly mode: string;
  readonly owner: string;
  readonly sizeBytes: number;
};

export type FileListing = ReadonlyMap<string, FileVersion>;

/** `here` is the version on the source, and `there` that on the destination. */
export type FileChange = {
  readonly path: string;
  readonly here?: FileVersion | undefined;
  readonly there?: FileVersion | undefined;
};

export type FileRequest =
  | { readonly operation: 'list' | 'read' | 'pack'; readonly paths: readonly string[] }
  | {
      readonly operation: 'install';
      readonly changes: readonly FileChange[];
      readonly backup: string;
    };

export type FileNode = Pick<ClusterHost, 'name' | 'address'> & {
  readonly request: (request: FileRequest, archive?: Buffer) => Promise<Result<Buffer, string>>;
};

/** Backups are kept elsewhere, because a service would read a copy in its configuration directory. */
export const FILE_BACKUPS = '/var/backups/holdfast';

const TIMEOUT_MS = 10 * 60_000;
const LISTED =
  /(\w)\/([^/]+)\/([^/]+)\/(\d+)\/([^/]+)\/(\d+)\/([^\0]*)\0([^\0]+)\0|(\w{64}) {2}([^\0]+)\0/gy;

export function fileBackupDirectory(nowMs: number): string {
  return join(FILE_BACKUPS, new Date(nowMs).toISOString());
}

export function directFileNode(
  { name, address }: Pick<ClusterHost, 'name' | 'address'>,
  access: ClusterHostAccess,
): FileNode {
  return {
    name,
    address,
    request: async (request, archive) =>
      named(name, await runFileRequest(access, request, archive)),
  };
}

/** Through the daemons, only the listed files of `resources` (default: all) can be reached. */
export function memberFileNode(
  shell: CrmShell,
  host: ClusterHost,
  resources?: readonly string[],
): FileNode {
  if (host.isLocal) return directFileNode(host, THIS_HOST);
  const request: FileNode['request'] = async (request, archive) => {
    const result = await runOnMember(shell, host, {
      ...fileServerCommand({ ...request, resources }, archive),
      overSsh: (access) => runFileRequest(access, request, archive),
      isChange: request.operation === 'install',
    });
    return named(host.name, result);
  };
  return { ...host, request };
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
  request: FileRequest,
  archive: Buffer = Buffer.alloc(0),
): Promise<CommandResult> {
  const list = Buffer.from(
    fieldsOf(request)
      .map((field) => `${field}\0`)
      .join(''),
  );
  const input = Buffer.concat([list, archive]);
  const args = request.operation === 'install' ? [request.backup, list.length, input.length] : [];
  const command = ['sh', '-c', FILE_SCRIPTS[request.operation], 'sh', ...args.map(String)];
  return access.run(command, { input, timeoutMs: TIMEOUT_MS });
}

function fieldsOf(request: FileRequest): readonly string[] {
  if (request.operation === 'pack') return archiveMembers(request.paths);
  if (request.operation !== 'install') return request.paths;
  const absent = { type: '-', owner: '', digest: '' };
  // A link must never lead to a file that has yet to arrive.
  const rank = ({ here }: FileChange): number => 'dfl-'.indexOf(here?.type ?? '-');
  return request.changes
    .toSorted((a, b) => rank(a) - rank(b))
    .flatMap(({ path, here = absent, there = absent }) => [
      path,
      here.type,
      here.owner,
      here.digest,
      there.type,
      there.digest,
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
  const parent = dirname(path);
  return parent === dirname(parent) ? [] : [parent, ...parentsOf(parent)];
}

/** Lists the trees below `tops`. A leftover of an editor or a package counts only if it is one of them. */
export async function listFiles(
  node: FileNode,
  tops: readonly string[],
): Promise<Result<FileListing, string>> {
  const files = new Map<string, FileVersion>();
  if (tops.length === 0) return ok(files);
  const listed = await node.request({ operation: 'list', paths: [...new Set(tops)] });
  if (!listed.ok) return listed;
  const plainTops = tops.map(plainPath);
  const isWanted = (path: string): boolean =>
    // A name that is not UTF-8 cannot be passed on.
    !path.includes('\uFFFD') &&
    plainTops.some(
      (top) => isBelow(top, path) && !path.slice(top.length).split('/').some(isLeftoverFile),
    );
  for (const match of listed.value.toString().matchAll(LISTED)) {
    const path = plainPath(match[8] ?? match[10] ?? '');
    const version = versionOf(match, files.get(path));
    if (version !== undefined && isWanted(path)) files.set(path, version);
  }
  return ok(files);
}

function plainPath(path: string): string {
  return join(path, '.');
}

/** A file's checksum follows its other fields in a record of its own. Devices and sockets are left out. */
function versionOf(
  [, type, modified, changed, mode = '', owner = '', size, link = '', , digest]: RegExpMatchArray,
  known: FileVersion | undefined,
): FileVersion | undefined {
  if (digest !== undefined) return known && { ...known, digest };
  if (type !== 'f' && type !== 'l' && type !== 'd') return undefined;
  const [modifiedAt, changedAt] = [Number(modified), Number(changed)];
  return { type, digest: link, modifiedAt, changedAt, mode, owner, sizeBytes: Number(size) };
}

export async function readFiles(
  node: FileNode,
  paths: readonly string[],
): Promise<Result<ReadonlyMap<string, Buffer>, string>> {
  const read = paths.length === 0 ? ok('') : await node.request({ operation: 'read', paths });
  if (!read.ok) return read;
  const lines = read.value.toString().split('\n');
  return ok(new Map(paths.map((path, index) => [path, Buffer.from(lines[index] ?? '', 'base64')])));
}

/** Changes nothing unless the whole archive has arrived, and all files are still as they were compared. */
export async function copyFiles(
  [source, destination]: readonly [FileNode, FileNode],
  files: readonly FileChange[],
  backup: string,
): Promise<Result<unknown, string>> {
  if (files.length === 0) return ok(undefined);
  const paths = files.filter(({ here }) => here !== undefined).map(({ path }) => path);
  const archive = await source.request({ operation: 'pack', paths });
  const changes = files.map(({ path, here, there }) => ({ path, here, there }));
  return archive.ok
    ? destination.request({ operation: 'install', changes, backup }, archive.value)
    : archive;
}
