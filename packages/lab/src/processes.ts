/**
 * Finds the processes that belong to a power outlet by scanning /proc. A process belongs to an outlet if it inherited
 * the outlet's mark in its environment, even if it has since changed its process group or session.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { readProcessStat } from '@holdfast/base/processes';

/** The environment variable that marks everything started by one outlet. */
export const OUTLET_PROCESS_MARK = 'HOLDFAST_LAB_OUTLET';

const KEEPER_NAME = '\0holdfast-service-keeper\0';

const POLL_MS_MIN = 2;
const POLL_MS_MAX = 100;

export type LabProcess = {
  readonly pid: number;
  readonly group: number;
  /** Start time in clock ticks since boot. Together with the PID, it identifies a process uniquely. */
  readonly startedAtTicks: number;
};

/** Returns all live (non-zombie) processes whose mark is `mark` or starts with `mark` and a slash. */
export function findLabProcesses(mark: string): LabProcess[] {
  const pids = readdirSync('/proc').map(Number).filter(Number.isInteger);
  const marked = pids.filter((pid) => hasMark(pid, mark));
  // A service may clear its environment, but it remains a descendant of its keeper.
  const kept = new Set(marked.filter((pid) => readQuietly(pid, 'cmdline').includes(KEEPER_NAME)));
  for (const pid of kept) {
    for (const child of readQuietly(pid, `task/${pid}/children`).match(/\d+/g) ?? [])
      kept.add(Number(child));
  }
  return [...new Set([...marked, ...kept])].flatMap((pid) => readLabProcess(pid) ?? []);
}

/** Returns the process with this PID, or undefined if it does not exist or is a zombie. */
export function readLabProcess(pid: number): LabProcess | undefined {
  const stat = readProcessStat(pid);
  if (stat === undefined || stat.hasExited) return undefined;
  return { pid, group: stat.group, startedAtTicks: Number(stat.startTime) };
}

/** Sends `signal`. Returns false if the process no longer exists. */
export function signalLabProcess(pid: number, signal: NodeJS.Signals): boolean {
  try {
    process.kill(pid, signal);
    return true;
  } catch {
    return false;
  }
}

/**
 * Sends SIGKILL to all marked processes and their process groups until two consecutive scans find none. One scan is
 * not enough, because a process's environment is briefly unreadable during exec.
 *
 * Waits indefinitely if a process cannot be killed, because the machine is not off until all of its processes have
 * exited.
 */
export async function killLabProcesses(mark: string): Promise<void> {
  let emptyLooks = 0;
  let pauseMs = POLL_MS_MIN;
  while (emptyLooks < 2) {
    const alive = findLabProcesses(mark);
    emptyLooks = alive.length === 0 ? emptyLooks + 1 : 0;
    for (const group of new Set(alive.map((each) => each.group))) {
      if (alive.some((each) => each.pid === group)) signalLabProcess(-group, 'SIGKILL');
    }
    for (const { pid } of alive) signalLabProcess(pid, 'SIGKILL');
    await sleep(pauseMs);
    pauseMs = Math.min(pauseMs * 1.5, POLL_MS_MAX);
  }
}

function readQuietly(pid: number, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8');
  } catch {
    return '';
  }
}

function hasMark(pid: number, mark: string): boolean {
  return readQuietly(pid, 'environ')
    .split('\0')
    .some(
      (each) =>
        each === `${OUTLET_PROCESS_MARK}=${mark}` ||
        each.startsWith(`${OUTLET_PROCESS_MARK}=${mark}/`),
    );
}
