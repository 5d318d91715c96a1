/** What everything on simulated machines uses together, read from /proc. */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';

/** The unit of processor time in /proc: 10 ms, whatever the kernel counts in. */
const TICKS_PER_SECOND = 100;

/** Processor time so far, in seconds; that of a process that has ended is its parent's. */
export function machineCpuSeconds(processNamespaces: ReadonlySet<string>): number {
  return cpuSeconds(processNamespaces, 11, 15);
}

/** What of it processes took that have ended: while nothing else happens, those are agents. */
export function endedProcessesCpuSeconds(processNamespaces: ReadonlySet<string>): number {
  return cpuSeconds(processNamespaces, 13, 15);
}

/** Of all processor time so far, in ticks: what the hypervisor gave to other machines while this one wanted it. */
export function hostStolenTicks(): { readonly stolen: number; readonly total: number } {
  const [line = ''] = readFileSync('/proc/stat', 'latin1').split('\n');
  const ticks = line.split(/ +/).slice(1, 9).map(Number);
  return { stolen: ticks.at(-1) ?? 0, total: ticks.reduce((sum, each) => sum + each, 0) };
}

/** Fields of `stat`: user and system time of the process, then of its children that have ended. */
function cpuSeconds(processNamespaces: ReadonlySet<string>, from: number, to: number): number {
  const ticks = sumOverProcesses(processNamespaces, (folder) => {
    const stat = readFileSync(`${folder}/stat`, 'latin1');
    // The command's name stands in parentheses, and may hold blanks.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return fields.slice(from, to).reduce((sum, field) => sum + Number(field), 0);
  });
  return ticks / TICKS_PER_SECOND;
}

/** In MB; what processes share counts once. */
export function machineMemoryMb(processNamespaces: ReadonlySet<string>): number {
  const kb = sumOverProcesses(processNamespaces, (folder) => {
    const rollup = readFileSync(`${folder}/smaps_rollup`, 'utf8');
    return Number(/^Pss:\s+(\d+) kB/m.exec(rollup)?.[1] ?? 0);
  });
  return kb / 1024;
}

function sumOverProcesses(
  processNamespaces: ReadonlySet<string>,
  read: (folder: string) => number,
): number {
  let sum = 0;
  for (const name of readdirSync('/proc')) {
    if (!/^\d+$/.test(name)) continue;
    const folder = `/proc/${name}`;
    try {
      if (processNamespaces.has(readlinkSync(`${folder}/ns/pid`))) sum += read(folder);
    } catch {
      // It ended meanwhile.
    }
  }
  return sum;
}
