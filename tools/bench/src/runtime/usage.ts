/** Reads the total CPU and memory usage of all processes on simulated machines from /proc. */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { basename } from 'node:path';
import { parseProcessStat } from '@holdfast/base';

/** /proc reports CPU time in units of 10 ms, regardless of the kernel's internal tick rate. */
export const TICKS_PER_SECOND = 100;

/** Returns the CPU time used so far, in seconds. The CPU time of an exited process is attributed to its parent. */
export function machineCpuSeconds(processNamespaces: ReadonlySet<string>): number {
  return cpuSeconds(processNamespaces, 'all');
}

/** Returns the part of the CPU time that was used by exited processes. On an idle cluster, these are the agents. */
export function endedProcessesCpuSeconds(processNamespaces: ReadonlySet<string>): number {
  return cpuSeconds(processNamespaces, 'children');
}

/** Returns the host's steal time and total CPU time so far, in ticks. */
export function hostStolenTicks(): { readonly stolen: number; readonly total: number } {
  const [line = ''] = readFileSync('/proc/stat', 'latin1').split('\n');
  const ticks = line.split(/ +/).slice(1, 9).map(Number);
  return { stolen: ticks.at(-1) ?? 0, total: ticks.reduce((sum, each) => sum + each, 0) };
}

function cpuSeconds(processNamespaces: ReadonlySet<string>, whose: 'all' | 'children'): number {
  const ticks = sumOverProcesses(processNamespaces, (directory) => {
    const stat = parseProcessStat(readFileSync(`${directory}/stat`, 'latin1'));
    if (stat === undefined) return 0;
    return stat.childrenCpuTicks + (whose === 'all' ? stat.cpuTicks : 0);
  });
  return ticks / TICKS_PER_SECOND;
}

/** Returns the memory usage in MB. Shared pages are counted once (PSS). */
export function machineMemoryMb(processNamespaces: ReadonlySet<string>): number {
  const kb = sumOverProcesses(processNamespaces, (directory) => {
    const rollup = readFileSync(`${directory}/smaps_rollup`, 'utf8');
    return Number(/^Pss:\s+(\d+) kB/m.exec(rollup)?.[1] ?? 0);
  });
  return kb / 1024;
}

/** Returns the private memory of a process in MB. */
export function processPrivateMb(pid: number): number {
  return (
    Number(/^RssAnon:\s+(\d+) kB/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024
  );
}

/** Returns the PIDs, as seen from the host, of the processes whose command line contains `text`. */
export function machineProcesses(processNamespaces: ReadonlySet<string>, text = ''): number[] {
  return mapProcesses(processNamespaces, (directory) =>
    readFileSync(`${directory}/cmdline`, 'utf8').includes(text)
      ? [Number(basename(directory))]
      : [],
  ).flat();
}

function sumOverProcesses(
  processNamespaces: ReadonlySet<string>,
  read: (directory: string) => number,
): number {
  return mapProcesses(processNamespaces, read).reduce((sum, each) => sum + each, 0);
}

function mapProcesses<Value>(
  processNamespaces: ReadonlySet<string>,
  read: (directory: string) => Value,
): Value[] {
  const values: Value[] = [];
  for (const name of readdirSync('/proc')) {
    if (!/^\d+$/.test(name)) continue;
    const directory = `/proc/${name}`;
    try {
      if (processNamespaces.has(readlinkSync(`${directory}/ns/pid`))) values.push(read(directory));
    } catch {
      // The process has exited in the meantime.
    }
  }
  return values;
}
