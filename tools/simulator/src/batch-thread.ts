/** Worker thread of a batch. Runs its jobs and posts their outcomes. */
import { performance } from 'node:perf_hooks';
import { parentPort, workerData } from 'node:worker_threads';
import { assert } from '@holdfast/base';
import type { Outcome, Share } from './batch.ts';

assert(parentPort !== null, 'this module must run in a worker thread');
const { jobs, ...options } = workerData as Share;
const endsAt = performance.now() + (options.budgetMs ?? Infinity);

// Counting must start before the product's code is loaded.
const takeBlocks =
  options.isCovering === true
    ? await (await import('./report/block-counter.ts')).countBlocks()
    : undefined;
const { completeOutcome, runJob } = await import('./outcome.ts');

for (const job of jobs) {
  const first = runJob(job, options);
  const blocks = await takeBlocks?.();
  const outcome: Outcome = { ...completeOutcome(first, options), ...(blocks && { blocks }) };
  // The runs of the shrinker are not seeds, so their counts are discarded.
  if (outcome.shrunk !== undefined) await takeBlocks?.();
  parentPort.postMessage(outcome);
  if (
    performance.now() > endsAt ||
    (outcome.violation !== undefined && options.isKeepGoing !== true)
  )
    break;
}
