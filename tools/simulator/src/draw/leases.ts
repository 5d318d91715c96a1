/** Draws runs in which the ring of a cluster with watchdogs is slow to form, often during an outage of the arbitrator. */
import type { Prng } from '@holdfast/base';
import { between, pick } from '@holdfast/world';
import { type ClusterDesign, nodeNames, type Scenario, type Step } from '../scenario/scenario.ts';

const EPISODES = 5;
const EPISODE_MS = 50_000;

export function drawLeaseExpiries(
  random: Prng,
  nodes: number = between(random, 2, 4),
): Omit<Scenario, 'seed' | 'level'> {
  const cluster: ClusterDesign = {
    ...{ nodes, tokenMs: 1000, links: 1, slowestDeviceMs: 600, quorum: {} },
    ...(nodes % 2 === 0 && { arbitrator: pick(random, ['ffsplit', 'lms'] as const) }),
    fencing: 'watchdog',
    watchdogMs: 5000,
    properties: { 'no-quorum-policy': pick(random, ['stop', 'freeze']) },
    resourceDefaults: {},
    resources: [{ id: 'web', kind: 'service', monitorS: 10 }],
  };
  const steps: Step[] = [];
  for (let fromMs = 0; fromMs < EPISODES * EPISODE_MS; fromMs += EPISODE_MS) {
    const add = (kind: string, afterMs: number, forMs: number): void => {
      steps.push({ atMs: fromMs + afterMs, kind, node: pick(random, nodeNames(cluster)), forMs });
    };
    const outageMs = between(random, 3000, 12_000);
    for (let count = 0; count < nodes >> 1; count += 1) add('unplug', 0, between(random, 3000, 20_000));
    if (cluster.arbitrator !== undefined) add('restart-arbitrator', outageMs, between(random, 3000, 10_000));
    for (const kind of ['isolate', 'freeze', 'stall'])
      add(kind, outageMs + between(random, -1000, 2500), between(random, 1000, 4000));
  }
  return { cluster, steps, lengthMs: EPISODES * EPISODE_MS };
}
