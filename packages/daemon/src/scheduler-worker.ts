/** The scheduler in a thread of its own, so that a long calculation never delays the token. */
import { totalmem } from 'node:os';
import { setFlagsFromString } from 'node:v8';
import { Worker } from 'node:worker_threads';
import { formatDuration, milliseconds, note, type Note, wallClockNow } from '@holdfast/base';
import { installedProgram } from '@holdfast/base/installation';
import type { Cib } from '@holdfast/cib';
import type { TransitionGraph } from '@holdfast/transition';
import { type PackedCib, SchedulerCibPacker } from './scheduler-cib.ts';

export type ScheduleRequest = {
  readonly seq: number;
  readonly cib: PackedCib;
  readonly wallMs: number;
};

/** The status section of the last question, as text. */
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

/** A decision as people read it. */
export type ScheduledDecision = {
  readonly atMs: number;
  /** A line for each resource that something is to be done with, and for each fence. */
  readonly summary: readonly string[];
  /** `web start on haone`, `fence hatwo` */
  readonly actions: readonly string[];
};

/** Constraints of moves "until done" that have done their work. */
export type FinishedMoves = {
  readonly ids: readonly string[];
  /** The version of the configuration that they were found in. */
  readonly base: string;
};

export type SchedulerWorker = {
  readonly schedule: (seq: number, cib: Cib) => void;
  /**
   * The status that `schedule` was given last, as XML. Of a thread that ends before it has written it, nobody
   * hears anything.
   */
  readonly statusText: (seq: number) => Promise<string>;
  readonly close: () => Promise<void>;
};

type Memory = {
  readonly maxOldGenerationSizeMb: number;
  readonly maxYoungGenerationSizeMb: number;
};

/** From two gigabytes on V8 lets a heap grow to four times what is in use before it cleans up; below, to twice. */
const OLD_MB_MAX = 2047;

/**
 * What a calculation may take: half the machine's memory at most. Left to itself, V8 gives what was just
 * made 48 MB, more than a processor's caches hold; 12 take less memory and about the same time.
 */
export const SCHEDULER_MEMORY: Memory = {
  maxOldGenerationSizeMb: Math.min(OLD_MB_MAX, Math.floor(totalmem() / 2 ** 20 / 2)),
  maxYoungGenerationSizeMb: 12,
};

/**
 * MB of older objects before V8 looks for the first time what of them is still in use, a sixteenth of the
 * machine's memory at most. Left to itself it looks several times in one calculation, while nearly all of
 * it is: a quarter of the work of large clusters.
 */
const OLD_MB_AT_FIRST = Math.min(144, Math.floor(totalmem() / 2 ** 20 / 16));

/** For threads that start from now on; there is no other way to say it. */
export const DAEMON_THREAD_HEAP_FLAG = `--initial-old-space-size=${OLD_MB_AT_FIRST}`;
const OLD_MB_USUAL = '--initial-old-space-size=0';

/** After that long a calculation that took too much is tried again. */
const RETRY_MS = 60_000;

/** A calculation that takes longer is ended (C6.5.1). */
const CALCULATION_MS_MAX = 120_000;

/** The wait is counted in steps, so that the time of a process that was stopped is one step at most. */
const WAIT_STEPS = 12;

/**
 * Starts the thread. `onReply` gets every result; where a calculation takes more than `memory`, or longer than
 * `limitMs`, the result is that nothing is done, and says so. `onBroken`: an error that the scheduler threw,
 * which is a bug of ours and ends the daemon.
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
  const start = (): Worker => {
    packer = new SchedulerCibPacker();
    texts.clear();
    const started = startSchedulerThread(memory);
    started.on('message', (reply: ScheduleReply | StatusTextReply) => {
      if ('statusOf' in reply) {
        texts.get(reply.statusOf)?.(reply.text);
        texts.delete(reply.statusOf);
        return;
      }
      if (reply.seq === asked) wait.stop();
      onReply(reply);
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
    close: async () => {
      wait.stop();
      await worker.terminate();
    },
  };
}

function startSchedulerThread(memory: Memory): Worker {
  setFlagsFromString(DAEMON_THREAD_HEAP_FLAG);
  const started = new Worker(installedProgram('scheduler-thread'), { resourceLimits: memory });
  started.once('online', () => {
    setFlagsFromString(OLD_MB_USUAL);
  });
  return started;
}

/** Calls `onEnd` after so many steps, unless it is stopped. */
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
    decision: { atMs: 0, summary: [], actions: [] },
  };
}

function tookTooMuch({ maxOldGenerationSizeMb }: Memory): Note {
  const text = `no transition was calculated: the scheduler needs more than ${maxOldGenerationSizeMb} MB; reduce the number of resources or instances`;
  return note('critical', 'schedule-memory', text);
}

function tookTooLong(limitMs: number): Note {
  const text = `no transition was calculated: the scheduler did not finish within ${formatDuration(milliseconds(limitMs))} and will be retried in ${formatDuration(milliseconds(RETRY_MS))}; until then nothing is started, moved or recovered; undo the last configuration change, or use fewer resources or instances`;
  return note('critical', 'schedule-time', text);
}
