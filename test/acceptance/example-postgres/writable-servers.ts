/** Watches the processes of both machines to check that two servers never accept writes at the same time. */
import { readdirSync, readFileSync } from 'node:fs';
import { MACHINE_NAMES, type MachineName, type Machines } from '@holdfast/harness/machines.js';

const EVERY_MS = 200;
/** This process runs only on a primary, never on a standby. */
const PROCESS = /^postgres: \w+: autovacuum launcher/;

export type WritableServers = {
  /** Returns the maximum number of writable servers seen at the same time since the watch started. */
  readonly most: () => number;
  readonly stop: () => void;
};

export function watchWritableServers(machines: Machines): WritableServers {
  let most = 0;
  const timer = setInterval(() => {
    most = Math.max(most, writableServers(machines).length);
  }, EVERY_MS);
  return {
    most: () => most,
    stop: () => {
      clearInterval(timer);
    },
  };
}

export function writableServers({ disk }: Machines): readonly MachineName[] {
  const found = new Set<MachineName>();
  for (const pid of readdirSync('/proc')) {
    if (!/^\d+$/.test(pid) || !PROCESS.test(readProcess(pid, 'cmdline'))) continue;
    // Identify the machine by the process's mounts, because other test runs may simulate machines with the same
    // names.
    const mounts = readProcess(pid, 'mountinfo');
    const name = MACHINE_NAMES.find((each) =>
      mounts.includes(disk(each).split('/').slice(-2).join('/')),
    );
    if (name !== undefined) found.add(name);
  }
  return [...found];
}

function readProcess(pid: string, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8');
  } catch {
    // The process has exited.
    return '';
  }
}
