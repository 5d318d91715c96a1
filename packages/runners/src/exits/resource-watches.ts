/**
 * Watches the processes of running resources, so that a resource's monitor can run as soon as one of them exits. An
 * exit is only a hint: the monitor alone decides whether the resource has failed.
 *
 * Plugins and systemd units declare their processes in every monitor. The processes of a script are searched for.
 */
import { monotonicNow, OCF } from '@holdfast/base';
import {
  isRunningResult,
  isStateChangingOperation,
  type Operation,
  type OperationResult,
} from '@holdfast/executor';
import type { ProcessId } from '../process/process-tree.ts';
import { EXITED_START_TIME, WATCHED_PROCESSES_MAX } from './declared-processes.ts';
import { processStartMs } from './orphans.ts';
import { type ProcessExits, whenProcessReaped } from './process-exits.ts';
import type { ScriptProcessSearch, StartPeriod } from './script-search.ts';

/** A service whose processes keep exiting must not make its monitor run in a loop. */
const REPORT_PAUSE_MS = 1000;

/**
 * If a script's resource is still running after an exit, another process has probably taken over, because the program
 * has daemonized or was restarted by hand. These limits define when such a successor may have started.
 */
const SUCCESSOR_BEFORE_MS = 60_000;
const SUCCESSOR_AFTER_MS = 10_000;
/** The searches for successors are limited, because each may find a short-lived process that causes the next one. */
const SUCCESSOR_SEARCHES_MAX = 5;
const SUCCESSOR_SEARCHES_PERIOD_MS = 600_000;
const PERIODS_MAX = 32;

/** These operations replace the declared processes. Other operations add to them. */
const REPLACING_TASKS: ReadonlySet<string> = new Set(['monitor', 'demote']);

type ProcessSource = 'plugin' | 'systemd' | 'script';

type WatchedProcess = {
  readonly id: ProcessId;
  readonly cancel: () => void;
  /** A reported process stays in the list, so that it is not reported again if the agent keeps declaring it. */
  exit: { readonly atMs: number; isReported: boolean } | undefined;
};

type Watch = {
  readonly processes: Map<number, WatchedProcess>;
  periods: readonly StartPeriod[];
  successorSearchTimes: readonly number[];
};

type Run = {
  readonly op: Operation;
  readonly startedAt: number;
  source: ProcessSource;
  declared: readonly ProcessId[];
};

type Parts = {
  readonly exits: Pick<ProcessExits, 'watch' | 'close'>;
  readonly search: Pick<ScriptProcessSearch, 'find' | 'forget' | 'close'>;
  readonly onExit: (resource: string) => void;
  readonly reportPauseMs?: number | undefined;
};

export class ResourceWatches {
  readonly #parts: Parts;
  readonly #watches = new Map<string, Watch>();
  /** The operations in progress, by mark. */
  readonly #runs = new Map<string, Run>();
  /** The resources that were reported less than `REPORT_PAUSE_MS` ago. */
  readonly #paused = new Set<string>();

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Holds back the reports for the resource until `end` is called. */
  begin(mark: string, op: Operation): void {
    this.#runs.set(mark, { op, startedAt: monotonicNow(), source: 'script', declared: [] });
  }

  declare(mark: string, processes: readonly ProcessId[], source: 'plugin' | 'systemd'): void {
    const run = this.#runs.get(mark);
    if (run === undefined) return;
    run.source = source;
    run.declared = processes;
  }

  end(mark: string, result: OperationResult): void {
    const run = this.#runs.get(mark);
    if (run === undefined) return;
    this.#runs.delete(mark);
    const { resource, task, intervalMs } = run.op;
    if (task === 'stop' || (task === 'monitor' && result.rc === OCF.notRunning)) {
      this.#drop(resource);
      this.#parts.search.forget(resource);
    } else if (isRunningResult(result)) this.#update(mark, run);
    // The cluster knows of this failure. The exits of further processes must not add to the fail count.
    else if (task === 'monitor' && intervalMs > 0) this.#drop(resource);
    this.#report(resource);
  }

  processesOf(resource: string): readonly number[] {
    const processes = [...(this.#watches.get(resource)?.processes.values() ?? [])];
    return processes.flatMap(({ id, exit }) => (exit === undefined ? id.pid : []));
  }

  /** Returns true from the beginning of a start until the end of a stop, even if no process has been declared. */
  mayBeRunning(resource: string): boolean {
    const isChange = ({ op }: Run): boolean =>
      op.resource === resource && isStateChangingOperation(op.task);
    return this.#watches.has(resource) || this.#runs.values().some(isChange);
  }

  hasExit(resource: string): boolean {
    const processes = [...(this.#watches.get(resource)?.processes.values() ?? [])];
    return processes.some(({ exit }) => exit !== undefined);
  }

  close(): void {
    this.#watches.clear();
    this.#runs.clear();
    this.#parts.search.close();
    this.#parts.exits.close();
  }

  #drop(resource: string): void {
    for (const { cancel } of this.#watches.get(resource)?.processes.values() ?? []) cancel();
    this.#watches.delete(resource);
  }

  #update(mark: string, run: Run): void {
    const { op, source, declared } = run;
    const known = this.#watches.get(op.resource);
    const isChange = isStateChangingOperation(op.task);
    // A notification or a validation also succeeds if the resource is stopped.
    if (known === undefined && !isChange && op.task !== 'monitor') return;
    const watch = known ?? { processes: new Map(), periods: [], successorSearchTimes: [] };
    this.#watches.set(op.resource, watch);
    if (source !== 'script') {
      if (REPLACING_TASKS.has(op.task))
        removeProcesses(watch, ({ id }) => !declared.some(({ pid }) => pid === id.pid));
      for (const id of declared) this.#add(op.resource, watch, id, source);
      return;
    }
    const periods = takeSuccessorPeriods(watch);
    if (isChange) periods.push({ fromMs: run.startedAt, toMs: monotonicNow(), mark });
    if (known === undefined || periods.length > 0) this.#search(op, watch, periods);
  }

  #search(op: Operation, watch: Watch, periods: readonly StartPeriod[]): void {
    // Earlier periods still apply, because a process becomes an orphan only when its parent exits.
    watch.periods = [...watch.periods, ...periods].slice(-PERIODS_MAX);
    const onFound = (found: readonly ProcessId[]): void => {
      if (this.#watches.get(op.resource) !== watch) return;
      for (const id of found) this.#add(op.resource, watch, id, 'script');
    };
    this.#parts.search.find({ op, periods: watch.periods, onFound });
  }

  #add(resource: string, watch: Watch, id: ProcessId, source: ProcessSource): void {
    const known = watch.processes.get(id.pid);
    if (known === undefined && watch.processes.size >= WATCHED_PROCESSES_MAX) return;
    if (known !== undefined && [known.id.startTime, EXITED_START_TIME].includes(id.startTime))
      return;
    known?.cancel();
    const onExit = (): void => {
      process.exit = { atMs: monotonicNow(), isReported: false };
      this.#report(resource);
    };
    const cancel = this.#parts.exits.watch(id, () => {
      // A zombie still passes the `kill -0` test of a script, and systemd updates a unit when it reaps the process.
      if (source === 'plugin') onExit();
      else void whenProcessReaped(id).then(onExit);
    });
    const process: WatchedProcess = { id, cancel, exit: undefined };
    watch.processes.set(id.pid, process);
  }

  #report(resource: string): void {
    const processes = [...(this.#watches.get(resource)?.processes.values() ?? [])];
    const exits = processes.flatMap(({ exit }) => (exit?.isReported === false ? [exit] : []));
    if (exits.length === 0 || this.#paused.has(resource)) return;
    if ([...this.#runs.values()].some(({ op }) => op.resource === resource)) return;
    for (const exit of exits) exit.isReported = true;
    this.#paused.add(resource);
    setTimeout(() => {
      this.#paused.delete(resource);
      this.#report(resource);
    }, this.#parts.reportPauseMs ?? REPORT_PAUSE_MS).unref();
    this.#parts.onExit(resource);
  }
}

function removeProcesses(watch: Watch, isObsolete: (process: WatchedProcess) => boolean): void {
  for (const [pid, process] of watch.processes) {
    if (!isObsolete(process)) continue;
    process.cancel();
    watch.processes.delete(pid);
  }
}

/**
 * Removes the processes whose exits were reported, and returns the periods in which their successors may have started.
 * Returns no periods if the limit on searches has been reached.
 */
function takeSuccessorPeriods(watch: Watch): StartPeriod[] {
  const periods = [...watch.processes.values()].flatMap(({ id, exit }) => {
    if (exit?.isReported !== true) return [];
    const fromMs = Math.max(processStartMs(id), exit.atMs - SUCCESSOR_BEFORE_MS);
    return [{ fromMs, toMs: exit.atMs + SUCCESSOR_AFTER_MS }];
  });
  if (periods.length === 0) return [];
  removeProcesses(watch, ({ exit }) => exit?.isReported === true);
  const now = monotonicNow();
  const recent = watch.successorSearchTimes.filter((at) => now - at < SUCCESSOR_SEARCHES_PERIOD_MS);
  if (recent.length >= SUCCESSOR_SEARCHES_MAX) return [];
  watch.successorSearchTimes = [...recent, now];
  return periods;
}
