/** Runs the scheduler in its own thread, so that a long calculation never delays the token. */
import { totalmem } from 'node:os';
import { setFlagsFromString } from 'node:v8';
import { Worker } from 'node:worker_threads';
import { formatDuration, milliseconds, note, type Note, wallClockNow } from '@holdfast/base';
import { installedProgram } from '@holdfast/base/installation';
import type { Cib } from '@holdfast/cib';
import type { FailoverForecast, ReadinessInput } from '@holdfast/readiness';
import type { TransitionGraph } from '@holdfast/transition';
import { type PackedCib, SchedulerCibPacker } from './cib-transfer.ts';
import { type ForecastReply, SchedulerForecasts } from './forecasts.ts';

export type ScheduleRequest = {
  readonly seq: number;
  readonly cib: PackedCib;
  readonly wallMs: number;
};

/** Requests the status section of the last scheduler request as text. */
export type StatusTextRequest = { readonly statusOf: number };
export type StatusTextReply = StatusTextRequest & { readonly text: string };

export type ScheduleReply = {
  readonly seq: number;
  readonly graph: TransitionGraph;
  readonly recheckInMs: number | undefined;
  readonly notes: readonly Note[];
  readonly finishedMoves: FinishedMoves;
  readonly decision: ScheduledDecision;
};

/** A decision in human-readable form. */
export type ScheduledDecision = {
  readonly atMs: number;
  /** One line for each affected resource and each fencing operation. */
  readonly summary: readonly string[];
  /** The names of the resources and nodes that the summary is about. */
  readonly subjects: readonly string[];
  /** Action descriptions such as `web start on haone` or `fence hatwo`. */
  readonly actions: readonly string[];
};

/** The constraints of completed `--until-done` moves. */
export type FinishedMoves = {
  readonly ids: readonly string[];
  /** The version of the configuration in which the constraints were found. */
  readonly base: string;
};

export type SchedulerWorker = {
  readonly schedule: (seq: number, cib: Cib) => void;
  /** Returns the status last passed to `schedule`, as XML. The promise never resolves if the thread exits first. */
  readonly statusText: (seq: number) => Promise<string>;
  /** Resolves with undefined if a call of `schedule` interrupts the forecast. Only one may run at a time. */
  readonly forecast: (input: ReadinessInput) => Promise<FailoverForecast | undefined>;
  readonly close: () => Promise<void>;
};

type Memory = {
  readonly maxOldGenerationSizeMb: number;
  readonly maxYoungGenerationSizeMb: number;
};

/**
 * With a limit of 2 GB or more, V8 lets the heap grow to four times the size of the live data before collecting
 * garbage. With a lower limit, the heap grows to only twice that size.
 */
const OLD_MB_MAX = 2047;

/**
 * Memory limits for a calculation: at most half the machine's memory. By default V8 uses 48 MB for the young
 * generation, which exceeds the CPU caches; 12 MB uses less memory and takes about the same time.
 */
export const SCHEDULER_MEMORY: Memory = {
  maxOldGenerationSizeMb: Math.min(OLD_MB_MAX, Math.floor(totalmem() / 2 ** 20 / 2)),
  maxYoungGenerationSizeMb: 12,
};

/**
 * Old generation size in MB at which V8 runs its first full collection, at most 1/16 of the machine's memory. By
 * default V8 collects several times per calculation while nearly all objects are still live, which accounts for a
 * quarter of the work in large clusters.
 */
const OLD_MB_AT_FIRST = Math.min(144, Math.floor(totalmem() / 2 ** 20 / 16));

/** A V8 flag that applies to all threads started after it is set. There is no equivalent per-thread option. */
export const DAEMON_THREAD_HEAP_FLAG = `--initial-old-space-size=${OLD_MB_AT_FIRST}`;
const OLD_MB_USUAL = '--initial-old-space-size=0';

/** Delay before retrying a calculation that exceeded a limit. */
const RETRY_MS = 60_000;

/** A calculation that takes longer is aborted (C6.5.1). */
const CALCULATION_MS_MAX = 120_000;

/** The timeout is counted in steps, so that a period in which the process was suspended counts as at most one step. */
const WAIT_STEPS = 12;

/**
 * Starts the scheduler thread. `onReply` receives every result. If a calculation exceeds `memory` or `limitMs`, the
 * result is an empty transition with a log entry that explains why. `onBroken` receives any error that the scheduler
 * throws, which is a bug and terminates the daemon.
 */
export function startSchedulerWorker(
  onReply: (reply: ScheduleReply) => void,
  onBroken: (cause: unknown) => void,
  memory = SCHEDULER_MEMORY,
  limitMs = CALCULATION_MS_MAX,
): SchedulerWorker {
  let asked = 0;
  const wait = new StepTimer(limitMs / WAIT_STEPS, WAIT_STEPS, () => {
    worker.removeAllListeners();
    void worker.terminate();
    giveUp(tookTooLong(limitMs));
  });
  const giveUp = (why: Note): void => {
    wait.stop();
    worker = start();
    onReply(undecided(asked, why));
  };
  let packer = new SchedulerCibPacker();
  const texts = new Map<number, (text: string) => void>();
  const forecasts = new SchedulerForecasts();
  const start = (): Worker => {
    packer = new SchedulerCibPacker();
    texts.clear();
    forecasts.onReply({ forecast: undefined });
    const started = startSchedulerThread(memory);
    started.on('message', (reply: ScheduleReply | StatusTextReply | ForecastReply) => {
      if ('forecast' in reply) forecasts.onReply(reply);
      else if ('statusOf' in reply) deliverStatusText(texts, reply);
      else {
        if (reply.seq === asked) wait.stop();
        onReply(reply);
      }
    });
    started.on('error', (cause: Error & { readonly code?: string }) => {
      if (cause.code === 'ERR_WORKER_OUT_OF_MEMORY') giveUp(tookTooMuch(memory));
      else onBroken(cause);
    });
    return started;
  };
  let worker = start();
  return {
    schedule: (seq, cib) => {
      forecasts.interrupt();
      const request: ScheduleRequest = { seq, cib: packer.pack(cib), wallMs: wallClockNow() };
      asked = seq;
      worker.postMessage(request);
      wait.start();
    },
    statusText: (seq) =>
      new Promise((resolve) => {
        texts.set(seq, resolve);
        worker.postMessage({ statusOf: seq } satisfies StatusTextRequest);
      }),
    forecast: (input) => forecasts.run(worker, input),
    close: async () => {
      wait.stop();
      await worker.terminate();
    },
  };
}

function deliverStatusText(
  waiting: Map<number, (text: string) => void>,
  { statusOf, text }: StatusTextReply,
): void {
  waiting.get(statusOf)?.(text);
  waiting.delete(statusOf);
}

function startSchedulerThread(memory: Memory): Worker {
  setFlagsFromString(DAEMON_THREAD_HEAP_FLAG);
  const started = new Worker(installedProgram('scheduler-thread'), { resourceLimits: memory });
  started.once('online', () => {
    setFlagsFromString(OLD_MB_USUAL);
  });
  return started;
}

/** Calls `onEnd` after the given number of steps, unless it is stopped first. */
class StepTimer {
  readonly #stepMs: number;
  readonly #steps: number;
  readonly #onEnd: () => void;
  #timer: NodeJS.Timeout | undefined;

  constructor(stepMs: number, steps: number, onEnd: () => void) {
    this.#stepMs = stepMs;
    this.#steps = steps;
    this.#onEnd = onEnd;
  }

  start(): void {
    this.stop();
    this.#wait(this.#steps);
  }

  stop(): void {
    clearTimeout(this.#timer);
  }

  #wait(steps: number): void {
    if (steps === 0) this.#onEnd();
    else
      this.#timer = setTimeout(() => {
        this.#wait(steps - 1);
      }, this.#stepMs);
  }
}

function undecided(seq: number, why: Note): ScheduleReply {
  return {
    seq,
    graph: { actions: [], batchLimit: 0, migrationLimit: 0 },
    recheckInMs: RETRY_MS,
    notes: [why],
    finishedMoves: { ids: [], base: '' },
    decision: { atMs: 0, summary: [], subjects: [], actions: [] },
  };
}

function tookTooMuch({ maxOldGenerationSizeMb }: Memory): Note {
  const text = `no transition was calculated: the scheduler needs more than ${maxOldGenerationSizeMb} MB; reduce the number of resources or instances`;
  return note('critical', 'schedule-memory', text);
}

function tookTooLong(limitMs: number): Note {
  const text = `no transition was calculated: the scheduler did not finish within ${formatDuration(milliseconds(limitMs))} and will be retried in ${formatDuration(milliseconds(RETRY_MS))}; until then, no resources will be started, moved or recovered; undo the last configuration change, or use fewer resources or instances`;
  return note('critical', 'schedule-time', text);
}
