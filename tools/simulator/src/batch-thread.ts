/** Worker thread of a batch. Runs its jobs and posts their outcomes. */
import { performance } from 'node:perf_hooks';
import { parentPort, workerData } from 'node:worker_threads';
import { assert } from '@holdfast/base';
import type { Outcome, Share } from './batch.ts';

/** Reading the block counters takes about as long as a seed. Another thread's failure can end this one at any time. */
const TAKE_EVERY_MS = 60_000;

assert(parentPort !== null, 'this module must run in a worker thread');
const { jobs, ...options } = workerData as Share;
const endsAt = performance.now() + (options.budgetMs ?? Infinity);

// Counting must start before the product's code is loaded.
const takeBlocks =
  options.isCovering === true
    ? await (await import('./report/block-counter.ts')).countBlocks()
    : undefined;
const { completeOutcome, runJob } = await import('./outcome.ts');

let takenAt = performance.now();

for (const [index, job] of jobs.entries()) {
  const first = runJob(job, options);
  const hasFailed = first.violation !== undefined;
  const isLast =
    index === jobs.length - 1 ||
    performance.now() > endsAt ||
    (hasFailed && options.isKeepGoing !== true);
  const isDue = isLast || hasFailed || performance.now() - takenAt > TAKE_EVERY_MS;
  const blocks = isDue ? await takeBlocks?.() : undefined;
  if (isDue) takenAt = performance.now();
  const outcome: Outcome = { ...completeOutcome(first, options), ...(blocks && { blocks }) };
  // The runs of the shrinker are not seeds, so their counts are discarded.
  if (outcome.shrunk !== undefined) await takeBlocks?.();
  parentPort.postMessage(outcome);
  if (isLast) break;
}
