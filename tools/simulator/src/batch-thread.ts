/** Worker thread of a batch. Simulates its seeds and posts their outcomes. */
import { performance } from 'node:perf_hooks';
import { parentPort, workerData } from 'node:worker_threads';
import { assert } from '@holdfast/base';
import { simulateCluster } from '@holdfast/simulator';
import { type SimulationBatchRequest, seedOutcomeOf } from './batch.ts';

const port = parentPort;
assert(port !== null, 'this module must run in a worker thread');
const { seeds, choice, isStory, isKeepGoing } = workerData as SimulationBatchRequest;

for (const seed of seeds) {
  const outcome = seedOutcomeOf(
    simulateCluster({ ...choice, seed }, () => performance.now()),
    isStory,
  );
  port.postMessage(outcome);
  if (outcome.violation !== undefined && !isKeepGoing) break;
}
