/**
 * Detects when a process that a plugin is watching has exited, so that the resource's monitor can run immediately. An
 * exit is only a hint: the monitor alone decides whether the resource has failed.
 */
import { readFileSync } from 'node:fs';
import { monotonicNow } from '@holdfast/base';

/** Polling is necessary because Node.js on Linux receives no event when a process other than its own child exits. */
const POLL_MS = 50;
/** A service that keeps exiting must not make its monitor run in a loop. */
const REPORT_PAUSE_MS = 1000;
const PROCESSES_PER_RESOURCE_MAX = 16;

type Watch = {
  /** Process start times by PID. The value is undefined if the process had already exited. */
  processes: Map<number, string | undefined>;
  operations: number;
  reportedAt: number;
};

export type WatchedOperation = {
  readonly watch: (pid: number) => void;
  readonly end: () => void;
};

export class PluginWatches {
  readonly #watches = new Map<string, Watch>();
  readonly #onExit: (resource: string) => void;
  #timer: NodeJS.Timeout | undefined;

  constructor(onExit: (resource: string) => void) {
    this.#onExit = onExit;
  }

  /**
   * Exits are not reported while an operation is running. A monitor, stop or demote operation replaces the set of
   * watched processes, and other operations add to it.
   */
  begin(resource: string, task: string): WatchedOperation {
    const watch = this.#watches.get(resource) ?? {
      processes: new Map<number, string | undefined>(),
      operations: 0,
      reportedAt: -Infinity,
    };
    this.#watches.set(resource, watch);
    watch.operations += 1;
    if (['monitor', 'stop', 'demote'].includes(task)) watch.processes = new Map();
    return {
      watch: (pid) => {
        if (watch.processes.size < PROCESSES_PER_RESOURCE_MAX)
          watch.processes.set(pid, startTimeOf(pid));
      },
      end: () => {
        watch.operations -= 1;
        if (watch.processes.size === 0 && watch.operations === 0) this.#watches.delete(resource);
        else
          this.#timer ??= setInterval(() => {
            this.#poll();
          }, POLL_MS).unref();
      },
    };
  }

  #poll(): void {
    const now = monotonicNow();
    for (const [resource, watch] of this.#watches) {
      if (watch.operations > 0 || now - watch.reportedAt < REPORT_PAUSE_MS) continue;
      const exited = [...watch.processes].filter(
        ([pid, startTime]) => startTime === undefined || startTimeOf(pid) !== startTime,
      );
      if (exited.length === 0) continue;
      for (const [pid] of exited) watch.processes.delete(pid);
      watch.reportedAt = now;
      this.#onExit(resource);
    }
    if ([...this.#watches.values()].some(({ processes }) => processes.size > 0)) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }
}

/** Returns the start time of a process, or undefined if it has exited, even if its parent has not reaped it yet. */
function startTimeOf(pid: number): string | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return fields[0] === 'Z' || fields[0] === 'X' ? undefined : fields[19];
  } catch {
    return undefined;
  }
}
