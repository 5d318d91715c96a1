/** Collects the processes that an operation declares as belonging to its resource. */
import { identifyProcess, type ProcessId } from '../process/process-tree.ts';

export const WATCHED_PROCESSES_MAX = 64;

/** The start time of a process that had already exited when it was declared. It matches no process. */
export const EXITED_START_TIME = '-1';

export class DeclaredProcesses {
  readonly #processes = new Map<number, ProcessId>();

  get all(): readonly ProcessId[] {
    return [...this.#processes.values()];
  }

  /** Reads the start time now, because the PID may be reused before the operation ends. Ignores an invalid PID. */
  readonly add = (pid: number): void => {
    if (!Number.isSafeInteger(pid) || pid <= 0 || this.#processes.has(pid)) return;
    if (this.#processes.size >= WATCHED_PROCESSES_MAX) return;
    this.#processes.set(pid, identifyProcess(pid) ?? { pid, startTime: EXITED_START_TIME });
  };
}
