/** Worker thread of a batch. Simulates its share of the seeds and posts each verdict. */
import { parentPort, workerData } from 'node:worker_threads';
import { simulateRing } from './simulate-ring.ts';

/** A thread's share of the seeds: `from`, `from + every`, and so on. */
export type RingSimulationShare = {
  readonly from: number;
  readonly every: number;
  readonly count: number;
  readonly nodes: number | undefined;
  readonly plant: string | undefined;
};

const { from, every, count, nodes, plant } = workerData as RingSimulationShare;
for (let index = 0; index < count; index += 1)
  parentPort?.postMessage(simulateRing({ seed: from + index * every, nodes, plant }));
