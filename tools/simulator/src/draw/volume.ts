/** Replaces the resources of some two-node clusters with a replicated volume and a resource that writes to it. */
import type { Prng } from '@holdfast/base';
import { between, pick } from '@holdfast/world';
import { type ClusterDesign, nodeNames } from '../scenario/scenario.ts';

export function withVolume(random: Prng, cluster: ClusterDesign): ClusterDesign {
  const { nodes, olderProtocol, delay } = cluster;
  if (nodes !== 2 || olderProtocol !== undefined || !random.chance(1, 4)) return cluster;
  return {
    ...cluster,
    // The fence-peer handler needs a durable change, which a node that may start alone cannot make.
    quorum: { ...cluster.quorum, wait_for_all: '1' },
    // The node with the newest data runs the resources, so their priority cannot protect a particular node.
    ...(delay?.style === 'priority' && { delay: { ...delay, style: 'base' } }),
    resources: [
      {
        id: 'disk',
        kind: 'volume',
        monitorS: between(random, 5, 20),
        ...(random.chance(1, 3) && { failingHandlers: true }),
      },
      {
        id: 'db',
        kind: pick(random, ['service', 'service', 'group']),
        monitorS: between(random, 5, 20),
        after: 'disk',
        isColocated: true,
        ...(random.chance(1, 2) && { prefers: pick(random, nodeNames(cluster)) }),
      },
    ],
  };
}
