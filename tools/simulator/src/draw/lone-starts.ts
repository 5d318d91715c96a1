/**
 * Draws runs in which the nodes of a pair run alone in turn and begin the same term. The second one is often in standby,
 * because a node that serves would win the merge by its rank.
 */
import type { Prng } from '@holdfast/base';
import { between, pick } from '@holdfast/world';
import { type ClusterDesign, nodeNames, type Scenario, type Step } from '../scenario/scenario.ts';

const LENGTH_MS = 150_000;

export function drawLoneStarts(random: Prng): Omit<Scenario, 'seed' | 'level'> {
  const cluster: ClusterDesign = {
    ...{ nodes: 2, tokenMs: 1000, links: 1, slowestDeviceMs: 600, quorum: { wait_for_all: '0' } },
    fencing: 'shared-pdu',
    delay: { node: 'haone', ms: 5000, style: 'base' },
    properties: {},
    resourceDefaults: {},
    resources: [{ id: 'web', kind: 'service', monitorS: 10 }],
  };
  const first = pick(random, nodeNames(cluster));
  const second = pick(
    random,
    nodeNames(cluster).filter((name) => name !== first),
  );
  const swapMs = between(random, 30_000, 50_000);
  const steps: Step[] = [
    ...(random.chance(2, 3)
      ? [{ atMs: 0, kind: 'standby', node: second, forMs: LENGTH_MS - 1 }]
      : []),
    { atMs: 10_000, kind: 'unplug', node: second, forMs: swapMs - 10_000 },
    { atMs: between(random, 10_000, swapMs), kind: 'write', node: first, value: 'change' },
    { atMs: swapMs, kind: 'unplug', node: first, forMs: between(random, 5000, 60_000) },
  ];
  return { cluster, steps, lengthMs: LENGTH_MS };
}
