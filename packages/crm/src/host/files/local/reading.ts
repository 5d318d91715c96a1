/** Lists, reads and packs the files of this host. */
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import {
  closeSync,
  constants,
  lstatSync,
  openSync,
  readdirSync,
  readlinkSync,
  readSync,
  type Stats,
} from 'node:fs';
import { basename, dirname } from 'node:path';
import { text } from 'node:stream/consumers';
import { COMPARED_TEXT_BYTES_MAX, hasErrorCode, LISTED_FILES_MAX } from '@holdfast/base';
import { checksumOfBytes, LIST_END, parentsOf } from '../requests.ts';
import { groupByDirectory, inDirectory, WORK_DIRECTORY } from './directories.ts';
import { lookUpAccounts } from './programs.ts';

type Entry = { readonly path: string; readonly type: string; readonly stats: Stats };

/** With the option `-C`, tar would reach each ACL through /proc, which is slow. */
const PACK =
  '-cf - -b 64 --format=posix --pax-option=delete=[ac]time --acls --hard-dereference --no-recursion --null -T -';
const chunk = Buffer.allocUnsafe(COMPARED_TEXT_BYTES_MAX);

/** The contents of small files in Base64, as the latest list has seen them. A comparison asks for them next. */
const listed = { contents: new Map<string, string>(), bytes: 0 };
const KEPT_BYTES_MAX = 8 * 2 ** 20;

/** Returns undefined if nothing is there. A link is not followed. */
export function statsOf(path: string): Stats | undefined {
  try {
    return lstatSync(path, { throwIfNoEntry: false });
  } catch (cause) {
    if (hasErrorCode(cause, 'ENOTDIR')) return undefined;
    throw cause;
  }
}

export function withFile<Value>(path: string, act: (descriptor: number) => Value): Value {
  const descriptor = openSync(path, constants.O_NOFOLLOW | constants.O_NONBLOCK);
  try {
    return act(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/** `onContent` gets the content of a small file, which is valid only during the call. */
export function checksumOf(
  path: string,
  { size }: Stats,
  onContent?: (path: string, content: Buffer) => void,
): string {
  return withFile(path, (descriptor) => {
    let count = readSync(descriptor, chunk);
    if (count === size && count < chunk.length) {
      const content = chunk.subarray(0, count);
      onContent?.(path, content);
      return checksumOfBytes(content);
    }
    const hash = createHash('sha256');
    for (; count > 0; count = readSync(descriptor, chunk)) hash.update(chunk.subarray(0, count));
    return hash.digest('hex');
  });
}

function keepContent(path: string, content: Buffer): void {
  listed.bytes += content.length;
  if (listed.bytes < KEPT_BYTES_MAX) listed.contents.set(path, content.toString('base64'));
}

/** Returns `f`, `l` or `d`, or `?` for a device, socket or pipe. */
export function typeOf(stats: Stats): string {
  if (stats.isSymbolicLink()) return 'l';
  if (stats.isDirectory()) return 'd';
  return stats.isFile() ? 'f' : '?';
}

/** Follows no links, because they may lead to the cluster's volumes. `mounts` and other filesystems get the type `m`. */
function walk(tops: readonly string[], mounts: readonly string[]): readonly Entry[] {
  const entries = new Map<string, Entry>();
  const visit = (path: string, device?: number): void => {
    const stats = entries.has(path) ? undefined : statsOf(path);
    if (stats === undefined) return;
    const isOtherDevice = stats.isDirectory() && stats.dev !== (device ?? stats.dev);
    const type = isOtherDevice || mounts.includes(path) ? 'm' : typeOf(stats);
    if (type !== '?') entries.set(path, { path, type, stats });
    if (entries.size > LISTED_FILES_MAX)
      throw new Error(
        `there are more than ${LISTED_FILES_MAX} files at ${path}; keep data on a volume`,
      );
    for (const name of type === 'd' ? readdirSync(path) : [])
      if (name !== WORK_DIRECTORY) visit(`${path}/${name}`, stats.dev);
  };
  for (const top of tops)
    inDirectory(dirname(top), () => {
      visit(top);
    });
  return [...entries.values()];
}

/** Returns the text that `listFiles` parses. Without `mounts`, the request is from 0.6.0, and gets no details. */
export function listTrees(tops: readonly string[], mounts?: readonly string[]): string {
  const entries = walk(tops, mounts ?? []);
  const namer = (database: 'passwd' | 'group', field: 'uid' | 'gid') => {
    const ids = new Set(entries.map(({ stats }) => stats[field]));
    const found = lookUpAccounts(database, [...ids].map(String));
    const names = new Map(found.map(({ id, name }) => [Number(id), name]));
    return (stats: Stats) => names.get(stats[field]) ?? stats[field];
  };
  const [userOf, groupOf] = [namer('passwd', 'uid'), namer('group', 'gid')];
  listed.contents.clear();
  listed.bytes = 0;
  const records = entries.map(({ path, type, stats }) => {
    const owner = `${userOf(stats)}:${groupOf(stats)}${mounts ? `:${stats.uid}:${stats.gid}` : ''}`;
    const times = `${Math.floor(stats.mtimeMs / 1000)}/${Math.floor(stats.ctimeMs / 1000)}`;
    const link = type === 'l' ? readlinkSync(path) : '';
    const record = `${type}/${times}/${modeOf(stats)}/${owner}/${stats.size}/${link}\0${path}\0`;
    return type === 'f' ? `${record}${checksumOf(path, stats, keepContent)}  ${path}\0` : record;
  });
  return records.join('') + (mounts ? LIST_END : '');
}

export function modeOf({ mode }: Stats): string {
  return (mode & 0o7777).toString(8);
}

/** Returns one line of Base64 for each path. Anything but a regular file is empty. */
export function readBeginnings(paths: readonly string[]): string {
  const read = (path: string): string =>
    statsOf(path)?.isFile() === true
      ? withFile(path, (descriptor) => chunk.toString('base64', 0, readSync(descriptor, chunk)))
      : '';
  const lines = new Map<string, string>();
  const unread = paths.filter((path) => !listed.contents.has(path));
  for (const [parent, group] of groupByDirectory(unread))
    inDirectory(parent, (directory) => {
      for (const path of group) lines.set(path, read(`${directory}/${basename(path)}`));
    });
  return paths.map((path) => `${listed.contents.get(path) ?? lines.get(path) ?? ''}\n`).join('');
}

/** Yields a tar file with the paths and their parents. A parent is stored as a directory, even if it is a link to one. */
export async function* packFiles(paths: readonly string[]): AsyncGenerator<Buffer> {
  const parents = parentsOf(paths);
  const members = [...new Set([...parents, ...paths])]
    .sort()
    .map((path) => (parents.has(path) ? `.${path}/.\0` : `.${path}\0`));
  const child = spawn('tar', PACK.split(' '), { cwd: '/' });
  const ended = Promise.all([text(child.stderr), once(child, 'close')]);
  child.stdin.on('error', () => undefined).end(members.join(''));
  yield* child.stdout;
  const [errors] = await ended;
  if (child.exitCode !== 0) throw new Error(errors.split('\n')[0]);
}
