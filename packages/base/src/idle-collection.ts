/**
 * Collects garbage in a thread that is idle. V8 lets each heap grow by at least 8 MB between full collections, and
 * does not return that memory afterward, so every thread would eventually be that much larger than necessary.
 */
import { performance } from 'node:perf_hooks';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

const MB = 2 ** 20;
const CHECK_INTERVAL_MS = 10_000;
const GROWTH_BYTES_MIN = MB;
/** A collection pauses the thread for about 2 ms per MB, so larger heaps are left to V8's incremental collector. */
const HEAP_BYTES_MAX = 24 * MB;
/** A thread is idle if it was busy for at most this share of the last interval. */
const UTILIZATION_MAX = 0.05;
const GROWTH_FACTOR_MAX = 1.25;

export type HeapSample = {
  /** The size of the old generation. */
  readonly bytes: number;
  /** Its smallest size since the last collection. */
  readonly lowestBytes: number;
  readonly utilization: number;
};

export function isCollectionDue({ bytes, lowestBytes, utilization }: HeapSample): boolean {
  return (
    bytes - lowestBytes >= GROWTH_BYTES_MIN &&
    bytes <= HEAP_BYTES_MAX &&
    utilization <= UTILIZATION_MAX
  );
}

/** The rule for a thread whose pauses are short compared with its work, and which V8 itself collects only rarely. */
export function hasHeapGrown({ bytes, lowestBytes }: HeapSample): boolean {
  return bytes >= GROWTH_FACTOR_MAX * lowestBytes;
}

/** Configures V8 for a process that runs for years. Must be called before any thread is started. */
export function reduceMemoryUse(intervalMs = CHECK_INTERVAL_MS): void {
  // The launcher's limit is meant for the main thread, but would override the limits of the other threads.
  setFlagsFromString('--max-semi-space-size=0');
  // On a host with much memory, V8 would let a busy heap grow to four times its live size.
  setFlagsFromString('--heap-growing-percent=50');
  exposeGarbageCollector();
  collectGarbageWhenIdle(intervalMs);
}

/** Makes V8's collector available to `collectGarbageWhenIdle`. Must be called before any thread is started. */
export function exposeGarbageCollector(): void {
  setFlagsFromString('--expose-gc');
}

/** Starts the checks for the calling thread. Nothing is collected unless the process has exposed the collector. */
export function collectGarbageWhenIdle(
  intervalMs = CHECK_INTERVAL_MS,
  isDue = isCollectionDue,
): void {
  // V8 defines `gc` only in contexts that are created after the flag was set, which excludes the main thread's.
  const collect = globalThis.gc ?? (runInNewContext('globalThis.gc') as typeof globalThis.gc);
  if (collect === undefined) return;
  let lowestBytes = Infinity;
  let previous = performance.eventLoopUtilization();
  setInterval(() => {
    const bytes = oldGenerationBytes();
    const { utilization } = performance.eventLoopUtilization(previous);
    lowestBytes = Math.min(lowestBytes, bytes);
    if (isDue({ bytes, lowestBytes, utilization })) {
      collect();
      lowestBytes = oldGenerationBytes();
    }
    previous = performance.eventLoopUtilization();
  }, intervalMs).unref();
}

function oldGenerationBytes(): number {
  return getHeapSpaceStatistics()
    .filter((space) => !space.space_name.startsWith('new_'))
    .reduce((sum, space) => sum + space.space_used_size, 0);
}
