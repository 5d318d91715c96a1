/** Worker thread of a batch. Runs its jobs and posts their outcomes. */
import { performance } from 'node:perf_hooks';
import { parentPort, workerData } from 'node:worker_threads';
import { assert } from '@holdfast/base';
import type { Share } from './batch.ts';
import { outcomeOf } from './outcome.ts';

assert(parentPort !== null, 'this module must run in a worker thread');
const { jobs, ...options } = workerData as Share;
const endsAt = performance.now() + (options.budgetMs ?? Infinity);

for (const job of jobs) {
  const outcome = outcomeOf(job, options);
  parentPort.postMessage(outcome);
  if (
    performance.now() > endsAt ||
    (outcome.violation !== undefined && options.isKeepGoing !== true)
  )
    break;
}
