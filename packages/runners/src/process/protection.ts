/**
 * Protects this process when the host is short of memory or CPU time, and keeps agents and their services from
 * inheriting that protection (C1.4.3).
 */
import type { ChildProcess } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { getPriority, setPriority } from 'node:os';
import { readProcessStat } from '@holdfast/base/processes';
import { readQuietly } from './process-tree.ts';

const ADJUSTMENT_FILE = '/proc/self/oom_score_adj';

/** This is not the minimum, so that the kernel can still end a daemon that itself uses all of the memory. */
const PROTECTED = -900;

/** The OOM score adjustment of agents. */
let unprotected = 0;

/** Has no effect without CAP_SYS_RESOURCE. A stronger protection that was inherited is kept. */
export function protectFromOomKiller(adjustment = PROTECTED): void {
  const inherited = Number(readQuietly(ADJUSTMENT_FILE) ?? 0);
  unprotected = Math.max(0, inherited);
  if (inherited > adjustment) writeKernelFile(ADJUSTMENT_FILE, adjustment);
}

/**
 * Gives a raised priority of this thread to a process, and to the session that it leads. If the kernel's autogroup
 * feature is enabled, as on Debian, it divides the CPU time between sessions, and a nice value counts only within one.
 */
export function sharePriorityWith(pid: number): void {
  const nice = getPriority();
  if (nice >= 0) return;
  setPriorityQuietly(pid, nice);
  if (readProcessStat(pid)?.session === pid) writeKernelFile(`/proc/${pid}/autogroup`, nice);
}

/** Calls `spawn` at the normal priority. Resetting the child afterward would miss the processes that it has started. */
export function withNormalPriority<Child>(spawn: () => Child): Child {
  const nice = getPriority();
  if (nice === 0) return spawn();
  setPriorityQuietly(0, 0);
  try {
    return spawn();
  } finally {
    setPriorityQuietly(0, nice);
  }
}

/** Calls `spawn`, and gives the child the normal priority, OOM score and use of swap. */
export function spawnUnprotected<Child extends ChildProcess>(spawn: () => Child): Child {
  const child = withNormalPriority(() => withoutOomProtection(spawn));
  if (child.pid === undefined) return child;
  const cgroup = resourcesCgroup(readQuietly('/proc/self/cgroup') ?? '');
  if (cgroup !== undefined) writeKernelFile(`${cgroup}/cgroup.procs`, child.pid);
  return child;
}

/**
 * Returns the directory of the cgroup for agents, given the content of /proc/self/cgroup. holdfast.service may not
 * use swap, so it has a sibling unit for them.
 */
export function resourcesCgroup(membership: string): string | undefined {
  const slice = /^0::(.*)\/holdfast\.service$/m.exec(membership)?.[1];
  return slice === undefined ? undefined : `/sys/fs/cgroup${slice}/holdfast-resources.service`;
}

export function isDaemonUnitProcess(): boolean {
  return resourcesCgroup(readQuietly('/proc/self/cgroup') ?? '') !== undefined;
}

/** Resetting the child afterward would miss the processes that it has already started. */
function withoutOomProtection<Child>(spawn: () => Child): Child {
  const own = Number(readQuietly(ADJUSTMENT_FILE) ?? 0);
  if (own >= unprotected) return spawn();
  writeKernelFile(ADJUSTMENT_FILE, unprotected);
  try {
    return spawn();
  } finally {
    writeKernelFile(ADJUSTMENT_FILE, own);
  }
}

export function setPriorityQuietly(pid: number, nice: number): void {
  try {
    setPriority(pid, nice);
  } catch {
    // The process has already exited, or permission was denied.
  }
}

function writeKernelFile(path: string, value: number): void {
  try {
    writeFileSync(path, String(value), { flag: 'r+' });
  } catch {
    // The daemon and its agents must also run in a container, without root, and with cgroup v1.
  }
}
