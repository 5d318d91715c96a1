/** Finds the sockets of a resource, however many processes and descriptors it has. */
import { readdir } from 'node:fs/promises';
import { describeFailedCommand } from '@holdfast/agent';
import type { InspectionHost } from './inspection.ts';
import { DESCRIPTORS_MAX, PROCESSES_MAX, readOpenFiles, withDescendants } from './sockets.ts';

/** Returns at least the listening sockets of these processes and their descendants, as `Listener` names them. */
export async function ownSockets(
  { run }: Pick<InspectionHost, 'run'>,
  main: readonly number[],
): Promise<Pick<ReadonlySet<string>, 'has'>> {
  const pids = await withDescendants(main, Infinity);
  if (await isSmall(pids)) return readOpenFiles(pids);
  // One child process is cheaper than thousands of system calls in the daemon.
  const ran = await run(['ss', '-Hlnpetu']);
  if (ran.code !== 0) throw new Error(`ss failed: ${describeFailedCommand(ran)}`);
  const own = new Set(pids);
  const lines = ran.stdout
    .split('\n')
    .filter((line) => [...line.matchAll(/,pid=(\d+)/g)].some(([, pid]) => own.has(Number(pid))));
  return new Set(lines.map((line) => `socket:[${/ ino:(\d+)/.exec(line)?.[1] ?? ''}]`));
}

async function isSmall(pids: readonly number[]): Promise<boolean> {
  if (pids.length > PROCESSES_MAX) return false;
  for (const pid of pids)
    if ((await readdir(`/proc/${pid}/fd`).catch(() => [])).length > DESCRIPTORS_MAX) return false;
  return true;
}
