/** Looks for agents' files without blocking. Any error, such as a symlink loop, counts as a missing file. */
import type { Stats } from 'node:fs';
import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';

export function statIfPresent(path: string): Promise<Stats | undefined> {
  return stat(path).catch(() => undefined);
}

export function readTextIfPresent(path: string): Promise<string | undefined> {
  return readFile(path, 'utf8').catch(() => undefined);
}

/** Returns the sorted names in a directory, without hidden ones. */
export async function listVisibleNames(directory: string): Promise<readonly string[]> {
  const names = await readdir(directory).catch(() => []);
  return names.filter((name) => !name.startsWith('.')).sort();
}

export async function listExecutables(directory: string, prefix = ''): Promise<readonly string[]> {
  const found: string[] = [];
  for (const name of await listVisibleNames(directory)) {
    const stats = name.startsWith(prefix) ? await statIfPresent(join(directory, name)) : undefined;
    if (stats?.isFile() === true && (stats.mode & 0o111) !== 0) found.push(name);
  }
  return found;
}

/** Returns the paths at which an agent may be installed. A name that contains a slash has none. */
export function agentFileCandidates(
  directories: readonly string[],
  ...names: readonly string[]
): readonly string[] {
  if (names.some((name) => /[/\0]/.test(name))) return [];
  return directories.map((directory) => join(directory, ...names));
}
