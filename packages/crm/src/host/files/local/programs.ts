/** Runs the programs that handle what Node.js cannot: ACLs, security labels, locks and the names of users. */
import { spawnSync } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';

const LOCK_SECONDS = 60;

/** Runs a command with any number of paths, and throws if it fails. */
export function runWithPaths(
  command: readonly string[],
  paths: readonly string[],
  cwd = '/',
): void {
  if (paths.length === 0) return;
  const options = { cwd, input: paths.join('\0'), encoding: 'utf8' } as const;
  const { status, stderr, error } = spawnSync('xargs', ['-0', ...command, '--'], options);
  if (status !== 0) throw error ?? new Error(stderr.trim() || `${command.join(' ')} has failed`);
}

/** The kernel releases the lock even if this process is killed. */
export function withDirectoryLock<Value>(directory: string, act: () => Value): Value {
  const descriptor = openSync(directory, 'r');
  try {
    const stdio = [descriptor, 'ignore', 'ignore'] as const;
    if (spawnSync('flock', ['-w', `${LOCK_SECONDS}`, '0'], { stdio: [...stdio] }).status !== 0)
      throw new Error('another copy is in progress; try again');
    return act();
  } finally {
    closeSync(descriptor);
  }
}

/** Returns the name and the ID of those users or groups that exist. A key is a name or an ID. */
export function lookUpAccounts(
  database: 'passwd' | 'group',
  keys: Iterable<string>,
): readonly { readonly name: string; readonly id: string }[] {
  const wanted = [...new Set(keys)];
  if (wanted.length === 0) return [];
  const { stdout, error } = spawnSync('getent', ['--', database, ...wanted], { encoding: 'utf8' });
  if (error !== undefined) throw error;
  return [...stdout.matchAll(/^([^:\n]+):[^:]*:(\d+)/gm)].map(([, name = '', id = '']) => ({
    name,
    id,
  }));
}
