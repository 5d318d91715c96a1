/** Limits the core dumps of agents, which accumulate if the kernel appends the PID to their names. */
import { lstat, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { CORES_DIRECTORY } from '../ocf/state-directory.ts';

const DUMPS_KEPT = 3;

export async function removeOldCoreDumps(root: string): Promise<void> {
  const directory = join(root, CORES_DIRECTORY);
  const paths = (await readdir(directory))
    .filter((name) => /^core\.\d+$/.test(name))
    .map((name) => join(directory, name));
  const dumps = [];
  for (const path of paths) dumps.push({ path, atMs: (await lstat(path)).mtimeMs });
  for (const { path } of dumps.sort((a, b) => b.atMs - a.atMs).slice(DUMPS_KEPT)) await rm(path);
}
