/** The cache of the systemd hosts, which all checkouts and test processes on a machine share. */
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { statSync, utimesSync } from 'node:fs';
import { join, relative } from 'node:path';

export const CACHE = process.env['HOLDFAST_HOSTS_CACHE'] ?? '/var/cache/holdfast-test-hosts';

const BUILDS = join(CACHE, 'builds');
/** Longer than any test runs, so that no entry is removed while a host uses it. */
const UNUSED_MS_MAX = 3 * 3_600_000;

export function shortHash(...parts: readonly (string | Buffer)[]): string {
  const hash = createHash('sha256');
  for (const part of parts) hash.update(part);
  return hash.digest('hex').slice(0, 12);
}

/** Hashes the names and contents of the files below a directory, except those whose relative path matches `ignored`. */
export function hashOfFiles(directory: string, ignored?: RegExp): string {
  const names = readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(directory, join(entry.parentPath, entry.name)))
    .filter((name) => ignored?.test(name) !== true)
    .sort();
  return shortHash(...names.flatMap((name) => [name, readFileSync(join(directory, name))]));
}

/**
 * Returns the directory of a cache entry. If the entry is missing, one process calls `build` with an empty directory
 * while the others wait. An interrupted build is never used.
 */
export async function cached(
  name: string,
  build: (directory: string) => Promise<unknown>,
  parent = BUILDS,
): Promise<string> {
  mkdirSync(parent, { recursive: true });
  const entry = join(parent, name);
  await withLock(`${entry}.lock`, async () => {
    const now = new Date();
    utimesSync(`${entry}.lock`, now, now);
    if (existsSync(entry)) return;
    const draft = `${entry}.new`;
    rmSync(draft, { recursive: true, force: true });
    mkdirSync(draft);
    await build(draft);
    renameSync(draft, entry);
    await removeUnused(parent, now.getTime() - UNUSED_MS_MAX);
  });
  return entry;
}

/** The time of an entry's lock file is that of its last use. */
async function removeUnused(parent: string, sinceMs: number): Promise<void> {
  for (const name of readdirSync(parent).filter((each) => !each.endsWith('.lock'))) {
    const entry = join(parent, name.replace(/\.new$/, ''));
    const isUnused = (): boolean => statSync(`${entry}.lock`).mtimeMs < sinceMs;
    if (!isUnused()) continue;
    await withLock(`${entry}.lock`, () => {
      if (!isUnused()) return;
      if (existsSync(entry)) renameSync(entry, `${entry}.new`);
      rmSync(`${entry}.new`, { recursive: true, force: true });
    });
  }
}

/** The holder of the lock exits when its stdin is closed, which also happens if this process is killed. */
async function withLock(path: string, act: () => Promise<void> | void): Promise<void> {
  const holder = spawn('flock', [path, '-c', 'echo; cat'], { stdio: ['pipe', 'pipe', 'inherit'] });
  await once(holder.stdout, 'readable');
  if (holder.stdout.read() === null) throw new Error(`could not lock ${path}`);
  try {
    await act();
  } finally {
    holder.stdin.end();
  }
}
