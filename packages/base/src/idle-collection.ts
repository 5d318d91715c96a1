/**
 * Collects garbage in a thread that is idle. V8 lets each heap grow by at least 8 MB between full collections, and
 * does not return that memory afterward, so every thread would eventually be that much larger than necessary.
 */
import { flushCompileCache } from 'node:module';
import { performance } from 'node:perf_hooks';
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

const MB = 2 ** 20;
const CHECK_INTERVAL_MS = 10_000;
const GROWTH_BYTES_MIN = MB;
/** A larger heap takes longer to collect, so it must have grown more. */
const GROWTH_SHARE_MIN = 0.12;
/**
 * A collection pauses the thread for about 2 ms per MB, so larger heaps are left to V8's incremental collector. The
 * daemon's main thread needs about 25 MB for a small cluster.
 */
const HEAP_BYTES_MAX = 32 * MB;
/** A thread is idle if it was busy for at most this share of the last interval. Monitors take 5% on a slow host. */
const UTILIZATION_MAX = 0.1;
const GROWTH_FACTOR_MAX = 1.25;
/** Leaves room for the garbage between two ordinary collections. */
const RESIDENT_FACTOR_MAX = 1.25;

type ThreadSample = {
  /** The size of the old generation. */
  readonly bytes: number;
  readonly utilization: number;
};

export type HeapSample = ThreadSample & {
  /** The smallest size of the old generation since the last collection. */
  readonly lowestBytes: number;
};

export type ResidentHeapSample = ThreadSample & {
  /** The size of all pages of the heap, including their free space. */
  readonly residentBytes: number;
  /** That size after the last compaction, or 0 before the first. */
  readonly compactedBytes: number;
};

type Check = (collect: NodeJS.GCFunction, sample: ThreadSample) => void;

let collector: NodeJS.GCFunction | undefined;

function isPauseHarmless({ bytes, utilization }: ThreadSample): boolean {
  return bytes <= HEAP_BYTES_MAX && utilization <= UTILIZATION_MAX;
}

export function isCollectionDue(sample: HeapSample): boolean {
  const { bytes, lowestBytes } = sample;
  const growthMin = Math.max(GROWTH_BYTES_MIN, GROWTH_SHARE_MIN * lowestBytes);
  return bytes - lowestBytes >= growthMin && isPauseHarmless(sample);
}

export function isCompactionDue(sample: ResidentHeapSample): boolean {
  const { residentBytes, compactedBytes } = sample;
  return residentBytes >= RESIDENT_FACTOR_MAX * compactedBytes && isPauseHarmless(sample);
}

/** The rule for a thread whose pauses are short compared with its work, and which V8 itself collects only rarely. */
export function hasHeapGrown({ bytes, lowestBytes }: HeapSample): boolean {
  return bytes >= GROWTH_FACTOR_MAX * lowestBytes;
}

/** Configures V8 for a process that runs for years. Must be called before any thread is started. */
export function reduceMemoryUse(intervalMs = CHECK_INTERVAL_MS): void {
  // Node.js would keep a copy of the program's cached code until the process exits.
  flushCompileCache();
  // The launcher's limit is meant for the main thread, but would override the limits of the other threads.
  setFlagsFromString('--max-semi-space-size=0');
  // On a host with much memory, V8 would let a busy heap grow to four times its live size.
  setFlagsFromString('--heap-growing-percent=50');
  exposeGarbageCollector();
  collectGarbageWhenIdle(intervalMs);
}

/** Makes V8's collector available to the checks below. Must be called before any thread is started. */
export function exposeGarbageCollector(): void {
  setFlagsFromString('--expose-gc');
}

/** Starts the checks for the calling thread. Nothing is collected unless the process has exposed the collector. */
export function collectGarbageWhenIdle(
  intervalMs = CHECK_INTERVAL_MS,
  isDue = isCollectionDue,
): void {
  let lowestBytes = Infinity;
  checkRepeatedly(intervalMs, (collect, sample) => {
    lowestBytes = Math.min(lowestBytes, sample.bytes);
    if (!isDue({ ...sample, lowestBytes })) return;
    collect();
    lowestBytes = oldGenerationBytes();
  });
}

/**
 * Returns the pages that a period of work has left partly empty, which an ordinary collection keeps. This must stay
 * rare: it takes twice as long, and counts toward the age at which V8 discards the bytecode of unused functions.
 */
export function compactHeapWhenIdle(intervalMs = CHECK_INTERVAL_MS): void {
  let compactedBytes = 0;
  checkRepeatedly(intervalMs, (collect, sample) => {
    if (!isCompactionDue({ ...sample, residentBytes: residentHeapBytes(), compactedBytes })) return;
    collect({ type: 'major', flavor: 'last-resort' });
    compactedBytes = residentHeapBytes();
  });
}

function checkRepeatedly(intervalMs: number, check: Check): void {
  // V8 defines `gc` only in contexts that are created after the flag was set, which excludes the main thread's.
  collector ??= globalThis.gc ?? (runInNewContext('globalThis.gc') as typeof globalThis.gc);
  const collect = collector;
  if (collect === undefined) return;
  let previous = performance.eventLoopUtilization();
  setInterval(() => {
    const { utilization } = performance.eventLoopUtilization(previous);
    check(collect, { bytes: oldGenerationBytes(), utilization });
    previous = performance.eventLoopUtilization();
  }, intervalMs).unref();
}

function residentHeapBytes(): number {
  return getHeapStatistics().total_physical_size;
}

function oldGenerationBytes(): number {
  return getHeapSpaceStatistics()
    .filter((space) => !space.space_name.startsWith('new_'))
    .reduce((sum, space) => sum + space.space_used_size, 0);
}
