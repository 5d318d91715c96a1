/** Runs the scheduler in its own thread, so that a long calculation never delays the token. */
import { totalmem } from 'node:os';
import { setFlagsFromString } from 'node:v8';
import { Worker } from 'node:worker_threads';
import {
  errorStack,
  formatDuration,
  hasErrorCode,
  milliseconds,
  note,
  type Note,
  wallClockNow,
} from '@holdfast/base';
import { installedProgram } from '@holdfast/base/installation';
import type { Cib } from '@holdfast/cib';
import type { TransitionGraph } from '@holdfast/transition';
import { type PackedCib, SchedulerCibPacker } from './cib-transfer.ts';
import { type ForecastQuestion, type ForecastReply, SchedulerForecasts } from './forecasts.ts';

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
  /** If no transition was calculated, the rest of a sentence that begins with "the scheduler". */
  readonly failure?: string;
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

/** The constraints of completed or failed `--until-done` moves. */
export type FinishedMoves = {
  readonly ids: readonly string[];
  readonly failed: readonly string[];
  /** The version of the configuration in which the constraints were found. */
  readonly base: string;
};

export type SchedulerWorker = {
  readonly schedule: (seq: number, cib: Cib) => void;
  /** Returns the status last passed to `schedule`, as XML. The promise never resolves if the thread exits first. */
  readonly statusText: (seq: number) => Promise<string>;
  /** The reply has no result if a call of `schedule` interrupts the forecast. */
  readonly forecast: (question: ForecastQuestion) => Promise<ForecastReply>;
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
/** The first delay after an error. It doubles with every further error, up to `RETRY_MS`. */
const ERROR_RETRY_MS = 1000;

/** A calculation that takes longer is aborted (C6.5.1). */
const CALCULATION_MS_MAX = 120_000;

/** The timeout is counted in steps, so that a period in which the process was suspended counts as at most one step. */
const WAIT_STEPS = 12;

type Failure = { readonly summary: string; readonly entry: Note; readonly retryMs: number };

/**
 * Starts the scheduler thread. `onReply` receives every result. If a calculation throws, or exceeds `memory` or
 * `limitMs`, the result is an empty transition that explains why and requests a retry.
 */
export function startSchedulerWorker(
  onReply: (reply: ScheduleReply) => void,
  memory = SCHEDULER_MEMORY,
  limitMs = CALCULATION_MS_MAX,
): SchedulerWorker {
  return new SchedulerThread(onReply, memory, limitMs);
}

/** A failed thread is replaced only by the next request, so a thread that cannot start does not cause a busy loop. */
class SchedulerThread implements SchedulerWorker {
  readonly #onReply: (reply: ScheduleReply) => void;
  readonly #memory: Memory;
  readonly #wait: StepTimer;
  readonly #texts = new Map<number, (text: string) => void>();
  readonly #forecasts = new SchedulerForecasts();
  #packer = new SchedulerCibPacker();
  #worker: Worker | undefined;
  /** The latest request, until it has been answered. */
  #awaited: number | undefined;
  #errorRetryMs = ERROR_RETRY_MS;

  constructor(onReply: (reply: ScheduleReply) => void, memory: Memory, limitMs: number) {
    this.#onReply = onReply;
    this.#memory = memory;
    this.#wait = new StepTimer(limitMs / WAIT_STEPS, WAIT_STEPS, () => {
      this.#giveUp(tookTooLong(limitMs));
    });
    this.#thread();
  }

  readonly schedule = (seq: number, cib: Cib): void => {
    this.#forecasts.interrupt();
    this.#awaited = seq;
    this.#wait.start();
    try {
      const request: ScheduleRequest = { seq, cib: this.#packer.pack(cib), wallMs: wallClockNow() };
      this.#thread().postMessage(request);
    } catch (cause) {
      queueMicrotask(() => {
        this.#onError(cause);
      });
    }
  };

  readonly statusText = (seq: number): Promise<string> =>
    new Promise((resolve) => {
      this.#texts.set(seq, resolve);
      this.#worker?.postMessage({ statusOf: seq } satisfies StatusTextRequest);
    });

  readonly forecast: SchedulerWorker['forecast'] = (question) =>
    this.#forecasts.run(this.#thread(), question);

  readonly close = async (): Promise<void> => {
    const worker = this.#worker;
    this.#worker = undefined;
    this.#wait.stop();
    await worker?.terminate();
  };

  #thread(): Worker {
    if (this.#worker !== undefined) return this.#worker;
    const worker = startSchedulerThread(this.#memory);
    const onError = (cause: unknown): void => {
      if (this.#worker === worker) this.#onError(cause);
    };
    worker.on('message', (reply: ScheduleReply | StatusTextReply | ForecastReply) => {
      if (this.#worker === worker) this.#onMessage(reply);
    });
    worker.on('error', onError).on('messageerror', onError);
    worker.on('exit', (code) => {
      onError(`the scheduler thread exited with code ${code}`);
    });
    this.#worker = worker;
    return worker;
  }

  #onMessage(reply: ScheduleReply | StatusTextReply | ForecastReply): void {
    if ('forecast' in reply) this.#forecasts.onReply(reply);
    else if ('statusOf' in reply) {
      this.#texts.get(reply.statusOf)?.(reply.text);
      this.#texts.delete(reply.statusOf);
    } else {
      if (reply.seq === this.#awaited) {
        this.#wait.stop();
        this.#awaited = undefined;
      }
      this.#errorRetryMs = ERROR_RETRY_MS;
      this.#onReply(reply);
    }
  }

  #onError(cause: unknown): void {
    const retryMs = this.#errorRetryMs;
    this.#errorRetryMs = Math.min(2 * retryMs, RETRY_MS);
    const isOutOfMemory = hasErrorCode(cause, 'ERR_WORKER_OUT_OF_MEMORY');
    this.#giveUp(isOutOfMemory ? tookTooMuch(this.#memory) : threw(cause, retryMs));
  }

  #giveUp(failure: Failure): void {
    const seq = this.#awaited;
    void this.close();
    this.#awaited = undefined;
    this.#packer = new SchedulerCibPacker();
    this.#texts.clear();
    this.#forecasts.failAll(`the scheduler ${failure.summary}`);
    if (seq !== undefined) this.#onReply(undecided(seq, failure));
  }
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

function undecided(seq: number, { summary, entry, retryMs }: Failure): ScheduleReply {
  return {
    seq,
    graph: { actions: [], batchLimit: 0, migrationLimit: 0 },
    recheckInMs: retryMs,
    notes: [entry],
    failure: summary,
    finishedMoves: { ids: [], failed: [], base: '' },
    decision: { atMs: 0, summary: [], subjects: [], actions: [] },
  };
}

function tookTooMuch({ maxOldGenerationSizeMb }: Memory): Failure {
  const text = `no transition was calculated: the scheduler needs more than ${maxOldGenerationSizeMb} MB; reduce the number of resources or instances`;
  const entry = note('critical', 'schedule-memory', text);
  return { summary: 'ran out of memory', entry, retryMs: RETRY_MS };
}

function tookTooLong(limitMs: number): Failure {
  const text = `no transition was calculated: the scheduler did not finish within ${formatDuration(milliseconds(limitMs))} and will be retried in ${formatDuration(milliseconds(RETRY_MS))}; until then, no resources will be started, moved or recovered; undo the last configuration change, or use fewer resources or instances`;
  const entry = note('critical', 'schedule-time', text);
  return { summary: 'exceeded its time limit', entry, retryMs: RETRY_MS };
}

/** The error may quote any part of the configuration, so only the log contains it. */
function threw(cause: unknown, retryMs: number): Failure {
  const text = `no transition was calculated: the scheduler failed and will be retried in ${formatDuration(milliseconds(retryMs))}; this is a bug in Holdfast: ${errorStack(cause)}`;
  const entry = note('critical', 'schedule-failed', text);
  return { summary: 'failed with an internal error', entry, retryMs };
}
