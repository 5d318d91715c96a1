/**
 * Shares the lookups of paths among the checks of one round, which mostly visit the same directories and libraries.
 * Nothing is kept for the next round, so no result is older than the request for it.
 */
import { readFileSync, type Stats } from 'node:fs';
import { lstat, readlink } from 'node:fs/promises';
import { monotonicNow, type Mount, readMounts } from '@holdfast/base';
import type { PreflightRequest } from './request.ts';

/** `target` is set for a symbolic link. */
export type PathEntry = { readonly stats: Stats; readonly target?: string };

export type RoundReads = {
  readonly mounts: readonly Mount[];
  /** Does not follow a symbolic link. Returns undefined if the path does not exist, and rejects after any other error. */
  readonly entry: (path: string) => Promise<PathEntry | undefined>;
};

/** A round that waits for a slow agent looks again. */
const SHARED_MS = 2000;

const rounds = new WeakMap<
  PreflightRequest['resources'],
  RoundReads & { readonly mountTable: string; readonly at: number }
>();

/** Each check reads the mount table, because it must not enter a filesystem that has just been mounted. */
export function roundReads({ resources }: PreflightRequest): RoundReads {
  const mountTable = readFileSync('/proc/self/mountinfo', 'utf8');
  const known = rounds.get(resources);
  if (known?.mountTable === mountTable && monotonicNow() - known.at < SHARED_MS) return known;
  const entries = new Map<string, PathEntry | undefined>();
  const entry: RoundReads['entry'] = async (path) => {
    if (!entries.has(path)) entries.set(path, await readEntry(path));
    return entries.get(path);
  };
  const reads = { mounts: readMounts(mountTable), entry, mountTable, at: monotonicNow() };
  rounds.set(resources, reads);
  return reads;
}

async function readEntry(path: string): Promise<PathEntry | undefined> {
  try {
    const stats = await lstat(path);
    return stats.isSymbolicLink() ? { stats, target: await readlink(path) } : { stats };
  } catch (cause) {
    const { code = '' } = cause as NodeJS.ErrnoException;
    if (['ENOENT', 'ENOTDIR'].includes(code)) return undefined;
    throw cause;
  }
}
