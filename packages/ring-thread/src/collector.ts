/**
 * Adapts garbage collection to a thread with real-time priority. V8 shares the collection work with helper threads
 * that have normal priority. Without this adaptation, the ring thread on a busy host would either wait for those
 * threads or starve them.
 */
import { constants, performance, PerformanceObserver } from 'node:perf_hooks';
import { setFlagsFromString } from 'node:v8';

/**
 * Makes V8 collect the young generation on the thread that allocated it. This is the only flag that V8 rereads at
 * every collection. The flags for the old generation must not be changed at run time, because the process would crash
 * if a collection were in progress.
 */
export const RING_GC_FLAG = '--no-parallel-scavenge';

/** Applies `RING_GC_FLAG` to all threads of this process from now on. */
export function collectGarbageOnOwnThread(): void {
  setFlagsFromString(RING_GC_FLAG);
}

/**
 * Size of the young generation in MB, which is three times the amount allocated between collections. A larger value
 * costs memory and a smaller one costs time.
 */
export const YOUNG_GENERATION_MB = 6;

/** Long enough for a helper thread to be scheduled. */
const PAUSE_MS = 1;
/** Maximum number of pauses after one collection. */
const PAUSES_MAX = 20;

/**
 * After a major collection, makes the calling thread pause briefly and repeatedly until its event loop has become
 * idle.
 *
 * After a major collection, V8 busy-waits for a helper thread to finish sweeping. Ordinary threads cannot preempt a
 * real-time thread, so the wait could starve that helper for up to a second. On a small host, it could also starve
 * every other process.
 */
export function yieldToGarbageCollector(): void {
  const nobody = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  let pauses = PAUSES_MAX;
  let idleMs = 0;
  const pause = (): void => {
    const { idle } = performance.eventLoopUtilization();
    if (idle > idleMs || pauses >= PAUSES_MAX) {
      pauses = PAUSES_MAX;
      return;
    }
    pauses += 1;
    Atomics.wait(nobody, 0, 0, PAUSE_MS);
    idleMs = performance.eventLoopUtilization().idle;
    setTimeout(pause, PAUSE_MS);
  };
  const observer = new PerformanceObserver((list) => {
    if (!list.getEntries().some(isMajor)) return;
    const isPausing = pauses < PAUSES_MAX;
    pauses = 0;
    idleMs = performance.eventLoopUtilization().idle;
    if (!isPausing) pause();
  });
  observer.observe({ entryTypes: ['gc'] });
}

function isMajor(entry: object): boolean {
  const detail: unknown = 'detail' in entry ? entry.detail : undefined;
  if (typeof detail !== 'object' || detail === null || !('kind' in detail)) return false;
  return detail.kind === constants.NODE_PERFORMANCE_GC_MAJOR;
}
