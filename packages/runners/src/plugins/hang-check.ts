/**
 * Determines whether an unresponsive thread is blocked or merely not being scheduled. A busy host can delay a thread
 * indefinitely, so only the time during which the thread could have run is counted.
 */
import { readFileSync } from 'node:fs';
import { parseProcessStat } from '@holdfast/base';

/** The kernel's scheduling statistics for a thread, in milliseconds since it started. */
export type PluginProcessUse = {
  readonly runMs: number;
  /** Time spent waiting for a CPU by this thread and the thread that monitors it. */
  readonly waitMs: number;
  readonly isAsleep: boolean;
  /** The thread is in uninterruptible sleep, for example because it is waiting for storage. */
  readonly isInKernel?: boolean;
};

/** The time accumulated since a ping went unanswered. */
export type PluginHangCheck = {
  readonly at: number;
  readonly use: PluginProcessUse;
  /** Time during which the thread was running, or was sleeping even though a CPU was available. */
  readonly ownMs: number;
  /**
   * Time during which the thread was sleeping while the host was busy. The thread may have been waiting for another
   * thread that was not scheduled. Uninterruptible sleep also counts here, because the host may be swapping.
   */
  readonly doubtfulMs: number;
};

/** A longer gap between two checks means that the monitoring thread itself was not scheduled. */
const LOOK_MS_MAX = 1000;
/** The host counts as busy if threads wait for a CPU for more than this fraction of the time. */
const BUSY_SHARE = 0.1;
/** Factor by which the limit is extended for the time that a thread spends sleeping on a busy host. */
const DOUBT_FACTOR = 10;

export function isHostBusy(waitMs: number, elapsedMs: number): boolean {
  return waitMs > BUSY_SHARE * elapsedMs;
}

export function beginPluginHangCheck(use: PluginProcessUse, at: number): PluginHangCheck {
  return { at, use, ownMs: 0, doubtfulMs: 0 };
}

export function continuePluginHangCheck(
  silence: PluginHangCheck,
  use: PluginProcessUse,
  at: number,
): PluginHangCheck {
  const { ownMs, doubtfulMs } = silence;
  const elapsedMs = at - silence.at;
  const runMs = use.runMs - silence.use.runMs;
  const waitMs = use.waitMs - silence.use.waitMs;
  const sleptMs = use.isAsleep ? Math.max(0, Math.min(elapsedMs, LOOK_MS_MAX) - runMs) : 0;
  const isBusy =
    use.isInKernel === true || elapsedMs > LOOK_MS_MAX || isHostBusy(waitMs, elapsedMs);
  return {
    at,
    use,
    ownMs: ownMs + runMs + (isBusy ? 0 : sleptMs),
    doubtfulMs: doubtfulMs + (isBusy ? sleptMs : 0),
  };
}

export function isPluginProcessHung(
  { ownMs, doubtfulMs }: PluginHangCheck,
  limitMs: number,
): boolean {
  return ownMs >= limitMs || doubtfulMs >= DOUBT_FACTOR * limitMs;
}

/**
 * Reads the statistics of a process's main thread. If the kernel provides none, all elapsed time counts against the
 * thread.
 */
export function readPluginProcessUse(pid: number): PluginProcessUse {
  try {
    const own = readTimes(pid);
    const watcher = readTimes(process.pid);
    const state = parseProcessStat(readFileSync(`/proc/${pid}/task/${pid}/stat`, 'latin1'))?.state;
    return {
      runMs: own.runMs,
      waitMs: own.waitMs + watcher.waitMs,
      isAsleep: state !== 'R',
      isInKernel: state === 'D',
    };
  } catch {
    return { runMs: 0, waitMs: 0, isAsleep: true };
  }
}

/** Reads `schedstat`, whose first two fields are the nanoseconds spent on a CPU and in the run queue. */
function readTimes(pid: number): { readonly runMs: number; readonly waitMs: number } {
  const text = readFileSync(`/proc/${pid}/task/${pid}/schedstat`, 'latin1');
  const [run = 0, wait = 0] = text.split(' ').map((each) => Number(each) / 1e6);
  return { runMs: run, waitMs: wait };
}
