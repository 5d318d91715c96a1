/** Lists orphaned processes. The processes that a script leaves running become orphans when the script exits. */
import { readdirSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { setImmediate as nextTurn } from 'node:timers/promises';
import {
  AGENT_RUN_MARK,
  type ProcessId,
  readProcess,
  variableIn,
} from '../process/process-tree.ts';

/** The scan yields to the event loop after this many processes, so that it never blocks the daemon for long. */
const PROCESSES_PER_TURN = 200;
const ANCESTORS_MAX = 64;
/** The unit of start times in /proc. USER_HZ is 100 on all architectures that Node.js supports. */
const TICK_MS = 10;

/** An orphan, with the variables that it has inherited from an agent. A program may have erased them. */
export type OrphanProcess = ProcessId & {
  readonly mark: string | undefined;
  readonly resource: string | undefined;
  readonly root: string | undefined;
};

/**
 * Returns the children of init and of the daemon's other ancestors, any of which may be a subreaper. Agents never run
 * in the session of an ancestor, so a process in such a session is the ancestor's own child, and is omitted.
 */
export async function listOrphanProcesses(): Promise<readonly OrphanProcess[]> {
  const ancestors = ownAncestors();
  const sessions = new Set([...ancestors].map((pid) => readProcess(pid)?.session));
  const pids = listPids().filter((pid) => pid !== process.pid && !ancestors.has(pid));
  const orphans: OrphanProcess[] = [];
  for (const [index, pid] of pids.entries()) {
    if ((index + 1) % PROCESSES_PER_TURN === 0) await nextTurn();
    const found = readProcess(pid);
    if (found === undefined || !ancestors.has(found.parent) || sessions.has(found.session))
      continue;
    // This read must be asynchronous, because it can block for as long as the process is stuck on a hung mount.
    const environment = await readFile(`/proc/${pid}/environ`, 'utf8').catch(() => '');
    const mark = variableIn(environment, AGENT_RUN_MARK);
    const resource = variableIn(environment, 'OCF_RESOURCE_INSTANCE');
    const root = variableIn(environment, 'HOLDFAST_ROOT');
    orphans.push({ pid, startTime: found.startTime, mark, resource, root });
  }
  return orphans;
}

/** Returns the start time of a process on the clock of `monotonicNow`. */
export function processStartMs({ startTime }: ProcessId): number {
  return Number(startTime) * TICK_MS;
}

function ownAncestors(): ReadonlySet<number> {
  const ancestors = new Set([1]);
  let pid = process.ppid;
  while (pid > 1 && !ancestors.has(pid) && ancestors.size < ANCESTORS_MAX) {
    ancestors.add(pid);
    pid = readProcess(pid)?.parent ?? 1;
  }
  return ancestors;
}

function listPids(): readonly number[] {
  try {
    return readdirSync('/proc').map(Number).filter(Number.isInteger);
  } catch {
    return [];
  }
}
