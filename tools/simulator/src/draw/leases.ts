/** Draws runs in which the ring of a cluster with watchdogs is slow to form, often during an outage of the arbitrator. */
import type { Prng } from '@holdfast/base';
import { between, pick } from '@holdfast/world';
import { type ClusterDesign, nodeNames, type Scenario, type Step } from '../scenario/scenario.ts';

const EPISODES = 6;
const EPISODE_MS = 50_000;
/** The time at which a stopped daemon returns. It is then blocked, so that its peers cannot agree on a view. */
const RETURN_MS = 15_000;

export function drawLeaseExpiries(
  random: Prng,
  nodes: number = pick(random, [2, 2, 3, 4]),
): Omit<Scenario, 'seed' | 'level'> {
  const cluster: ClusterDesign = {
    ...{ nodes, tokenMs: pick(random, [1000, 3000]), links: 1, slowestDeviceMs: 600, quorum: {} },
    ...(nodes % 2 === 0 && { arbitrator: pick(random, ['ffsplit', 'lms'] as const) }),
    fencing: 'watchdog',
    watchdogMs: 5000,
    properties: { 'no-quorum-policy': pick(random, ['stop', 'freeze']) },
    resourceDefaults: {},
    resources: [{ id: 'web', kind: 'service', monitorS: 10 }],
  };
  const steps: Step[] = [];
  for (let fromMs = 0; fromMs < EPISODES * EPISODE_MS; fromMs += EPISODE_MS) {
    const node = pick(random, nodeNames(cluster));
    const add = (kind: string, afterMs: number, forMs: number): void => {
      steps.push({ atMs: fromMs + afterMs, kind, node, forMs });
    };
    if (fromMs === (EPISODES - 1) * EPISODE_MS)
      add('arm-watchdog-late', 0, RETURN_MS + between(random, 0, 10_000));
    add('stop-daemon', 0, RETURN_MS);
    add('stall', RETURN_MS + 1, between(random, 1000, 6000));
    add(
      pick(random, ['isolate', 'freeze']),
      RETURN_MS + between(random, 0, 10_000),
      between(random, 1000, 8000),
    );
    if (cluster.arbitrator !== undefined)
      add(
        'restart-arbitrator',
        RETURN_MS - between(random, 0, 3000),
        between(random, 3000, 10_000),
      );
  }
  return { cluster, steps, lengthMs: EPISODES * EPISODE_MS };
}
