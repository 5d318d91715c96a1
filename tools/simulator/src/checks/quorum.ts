/** Checks that two separate partitions are never quorate at the same time, if the quorum options promise that. */
import type { Host, World } from '@holdfast/world';
import type { Waivers } from '../run/waivers.ts';
import {
  type ClusterDesign,
  isFencedByWatchdog,
  isPlainPair,
  lowersExpectedVotes,
  waitsForAll,
} from '../scenario/scenario.ts';

/** Returns the members of the node's quorate partition, or undefined if the node is not allowed to act. */
function quorateMembers({ daemon }: Host): readonly number[] | undefined {
  if (daemon === undefined) return undefined;
  const {
    controller: { view, quorum },
    trust,
  } = daemon.node;
  const isQuorate =
    view.kind === 'agreed' && view.isCounted && quorum.quorate && trust.kind === 'sure';
  return isQuorate && daemon.isCurrent() ? view.members : undefined;
}

export function watchQuorum(world: World, cluster: ClusterDesign, waivers: Waivers): void {
  if (isPlainPair(cluster)) return;
  const isExclusive = !lowersExpectedVotes(cluster) || waitsForAll(cluster);
  world.on(
    'stepped',
    ({
      node,
      machine: {
        controller: { view },
      },
    }) => {
      if (view.kind !== 'agreed' || view.members.length === cluster.nodes) return;
      const own = quorateMembers(world.host(node));
      if (own === undefined) return;
      for (const host of world.hosts) {
        const others = quorateMembers(host);
        if (others === undefined || others.some((id) => own.includes(id))) continue;
        const text = `partitions ${own.join(' ')} and ${others.join(' ')} are both quorate`;
        if (!waivers.has('one-quorum') && isExclusive) world.report('two-quorate-parts', text);
        if (waivers.has('one-quorum') && isFencedByWatchdog(cluster))
          waivers.waive('one-owner', `${text} after an override of quorum`);
      }
    },
  );
}
