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

/** All watches share one scan of the processes. */
const watches = new Set<(mounts: readonly string[]) => void>();
let timer: NodeJS.Timeout | undefined;

export function watchWritableServers(machines: Machines): WritableServers {
  let most = 0;
  const watch = (mounts: readonly string[]): void => {
    most = Math.max(most, writableServers(machines, mounts).length);
  };
  if (watches.size === 0)
    timer = setInterval(() => {
      const mounts = readMountsOfPrimaries();
      for (const each of watches) each(mounts);
    }, EVERY_MS);
  watches.add(watch);
  return {
    most: () => most,
    stop: () => {
      watches.delete(watch);
      if (watches.size === 0) clearInterval(timer);
    },
  };
}

/**
 * A machine is identified by the disk that it has mounted on /var/lib. Other pairs use the same host names, and every
 * machine inherits the mounts that this host has below the other disks.
 */
export function writableServers(
  { disk }: Machines,
  mounts = readMountsOfPrimaries(),
): readonly MachineName[] {
  return MACHINE_NAMES.filter((name) =>
    mounts.some((text) =>
      text.includes(`${disk(name).split('/').slice(-2).join('/')}/var/lib /var/lib `),
    ),
  );
}

function readMountsOfPrimaries(): readonly string[] {
  return readdirSync('/proc')
    .filter((pid) => /^\d+$/.test(pid) && PROCESS.test(readProcess(pid, 'cmdline')))
    .map((pid) => readProcess(pid, 'mountinfo'));
}

function readProcess(pid: string, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8');
  } catch {
    // The process has exited.
    return '';
  }
}
