/**
 * Works in directories that another user may change at any time.
 *
 * A service's user may own a directory, and put links into it. A directory is therefore opened one component at a time,
 * and then reached through its descriptor. Each new file is prepared in a directory that only root can write to.
 */
import {
  closeSync,
  constants,
  fstatSync,
  lstatSync,
  mkdirSync,
  openSync,
  type Stats,
} from 'node:fs';
import { dirname } from 'node:path';
import { errorMessage, hasErrorCode } from '@holdfast/base';

/** This directory is created next to the files that it will replace. */
export const WORK_DIRECTORY = '.holdfast-new';

/** Linux's flag for a descriptor that needs no read permission. Node.js has no constant for it. */
const O_PATH = 0o10000000;

const pathOf = (descriptor: number): string => `/proc/self/fd/${descriptor}`;

function openDirectory(path: string, flags = 0): number | undefined {
  try {
    return openSync(path, O_PATH | constants.O_DIRECTORY | flags);
  } catch (cause) {
    if (hasErrorCode(cause, 'ENOENT') || hasErrorCode(cause, 'ENOTDIR')) return undefined;
    throw cause;
  }
}

/** Calls `act` with a path that keeps leading to the directory. Returns undefined if there is no such directory. */
export function inDirectory<Value>(
  path: string,
  act: (directory: string) => Value,
): Value | undefined {
  const opened = [openSync('/', O_PATH)];
  let [directory, walked] = [pathOf(opened[0] ?? 0), ''];
  try {
    for (const name of path.split('/').filter((each) => each !== '')) {
      const descriptor = openDirectory(`${directory}/${name}`);
      if (descriptor === undefined) return undefined;
      opened.push(descriptor);
      const [entry, target] = [lstatSync(`${directory}/${name}`), fstatSync(descriptor)];
      [directory, walked] = [pathOf(descriptor), `${walked}/${name}`];
      const isTrusted = entry.isSymbolicLink()
        ? [0, target.uid].includes(entry.uid)
        : entry.dev === target.dev && entry.ino === target.ino;
      if (!isTrusted)
        throw new Error(
          `${walked} is a link that belongs to neither root nor the owner of its target`,
        );
    }
    return act(directory);
  } catch (cause) {
    throw new Error(errorMessage(cause).replaceAll(/\/proc\/self\/fd\/\d+/g, walked), { cause });
  } finally {
    for (const descriptor of opened) closeSync(descriptor);
  }
}

export function groupByDirectory(paths: readonly string[]): ReadonlyMap<string, readonly string[]> {
  const groups = new Map<string, string[]>();
  for (const path of paths) {
    const directory = dirname(path);
    if (groups.get(directory)?.push(path) === undefined) groups.set(directory, [path]);
  }
  return groups;
}

export function isOwnDirectory(stats: Stats): boolean {
  return stats.isDirectory() && stats.uid === process.geteuid?.() && (stats.mode & 0o077) === 0;
}

/** Like `inDirectory`, but also creates the work directory. Throws if the directory is missing. */
export function inWorkDirectory(
  path: string,
  act: (work: string, directory: string) => void,
): void {
  const wasEntered = inDirectory(path, (directory) => {
    const place = `${directory}/${WORK_DIRECTORY}`;
    if (lstatSync(place, { throwIfNoEntry: false }) === undefined) mkdirSync(place, 0o700);
    const work = openDirectory(place, constants.O_NOFOLLOW);
    try {
      if (work === undefined || !isOwnDirectory(fstatSync(work)))
        throw new Error(`${place} is not root's own directory; remove it`);
      act(pathOf(work), directory);
    } finally {
      if (work !== undefined) closeSync(work);
    }
    return true;
  });
  if (wasEntered === undefined) throw new Error(`${path} is not a directory`);
}
