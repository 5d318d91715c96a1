/** Reads processes and their relationships from /proc. */
import { parseProcessStat } from '@holdfast/base';
import type { HostSystem, ProcessInfo } from './agent-context.ts';
import { UnknownStateError } from './unknown-state.ts';

export type ProcessId = Pick<ProcessInfo, 'pid' | 'startTime'>;

export type ProcessEntry = ProcessId & {
  readonly name: string;
  readonly parent: number;
  readonly session: number;
  /** Whether the process is running or waiting for disk I/O. */
  readonly isBusy: boolean;
  readonly cpuTicks: number;
};

export type ProcessTable = ReadonlyMap<number, ProcessEntry>;

/**
 * Returns all live user-space processes. Throws if /proc is unreadable, because an empty table would mean "stopped".
 */
export function readProcessTable(system: HostSystem): ProcessTable {
  const table = new Map<number, ProcessEntry>();
  for (const name of system.list('/proc')) {
    const entry = /^\d+$/.test(name) ? readProcessEntry(system, Number(name)) : undefined;
    if (entry !== undefined) table.set(entry.pid, entry);
  }
  if (!table.has(system.pid)) throw new UnknownStateError('cannot list the processes in /proc');
  return table;
}

/** Returns undefined if the process has exited or is a kernel thread. */
export function readProcessEntry(system: HostSystem, pid: number): ProcessEntry | undefined {
  const stat = parseProcessStat(system.read(`/proc/${pid}/stat`));
  if (stat === undefined || stat.hasExited || stat.isKernelThread) return undefined;
  const { startTime, name, parent, session, state, cpuTicks } = stat;
  const isBusy = state === 'R' || state === 'D';
  return { pid, startTime, name, parent, session, isBusy, cpuTicks };
}

/** Returns the process and its ancestors, nearest first. */
export function processLineage(table: ProcessTable, pid: number): readonly number[] {
  const line: number[] = [];
  for (
    let at = table.get(pid);
    at !== undefined && !line.includes(at.pid);
    at = table.get(at.parent)
  ) {
    line.push(at.pid);
  }
  return line;
}

/** Returns the initial environment of a process, or an empty map if it is unreadable. Programs can overwrite it. */
export function readProcessEnvironment(
  system: HostSystem,
  pid: number,
): ReadonlyMap<string, string> {
  const variables = new Map<string, string>();
  for (const entry of (system.read(`/proc/${pid}/environ`) ?? '').split('\0')) {
    const at = entry.indexOf('=');
    if (at > 0) variables.set(entry.slice(0, at), entry.slice(at + 1));
  }
  return variables;
}

export function readProcessArguments(system: HostSystem, pid: number): readonly string[] {
  return (system.read(`/proc/${pid}/cmdline`) ?? '').replace(/\0$/, '').split('\0');
}

/** Returns the path in the cgroup v2 hierarchy, or undefined if the host has none. */
export function readProcessCgroup(system: HostSystem, pid: number): string | undefined {
  return /^0::(.*)$/m.exec(system.read(`/proc/${pid}/cgroup`) ?? '')?.[1];
}

export function parseProcessId(text: string | undefined): ProcessId | undefined {
  const [, pid, startTime] = /^(\d{1,10}) (\d+)\s*$/.exec(text ?? '') ?? [];
  return startTime === undefined ? undefined : { pid: Number(pid), startTime };
}

export function formatProcessId({ pid, startTime }: ProcessId): string {
  return `${pid} ${startTime}\n`;
}
