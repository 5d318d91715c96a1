/** Checks that two separate partitions are never quorate at the same time, if the quorum options promise that. */
import { quorumView } from '@holdfast/quorum';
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
export function quorateMembers({ daemon }: Host): readonly number[] | undefined {
  if (daemon === undefined) return undefined;
  const {
    controller: { view, quorum },
    trust,
  } = daemon.node;
  const isQuorate =
    view.kind === 'agreed' && view.isCounted && quorum.quorate && trust.kind === 'sure';
  return isQuorate && daemon.isCurrent() ? view.members : undefined;
}

/** Returns the members of the node's partition if that partition counts the arbitrator's vote. */
function votedMembers({ daemon }: Host): readonly number[] | undefined {
  if (daemon?.isCurrent() !== true || daemon.node.trust.kind !== 'sure') return undefined;
  const { view } = daemon.node.controller;
  const isCounted =
    view.kind === 'agreed' &&
    view.isCounted &&
    quorumView(daemon.node.quorum).device?.isCounted === true;
  return isCounted ? view.members : undefined;
}

/** Calls `report` whenever two partitions without a common member both satisfy `membersOf`. */
function watchPartitions(
  world: World,
  membersOf: typeof quorateMembers,
  report: (partitions: string) => void,
): void {
  world.on('stepped', ({ node, machine }) => {
    const { view } = machine.controller;
    if (view.kind !== 'agreed' || view.members.length === world.hosts.length) return;
    const own = membersOf(world.host(node));
    if (own === undefined) return;
    for (const host of world.hosts) {
      const others = membersOf(host);
      if (others?.every((id) => !own.includes(id)) === true)
        report(`partitions ${own.join(' ')} and ${others.join(' ')}`);
    }
  });
}

export function watchQuorum(world: World, cluster: ClusterDesign, waivers: Waivers): void {
  if (isPlainPair(cluster)) return;
  const isExclusive = !lowersExpectedVotes(cluster) || waitsForAll(cluster);
  watchPartitions(world, quorateMembers, (partitions) => {
    const text = `${partitions} are both quorate`;
    if (!waivers.has('one-quorum') && isExclusive) world.report('two-quorate-parts', text);
    if (waivers.has('one-quorum') && isFencedByWatchdog(cluster))
      waivers.waive('one-owner', `${text} after an override of quorum`);
  });
  if (cluster.arbitrator === undefined) return;
  watchPartitions(world, votedMembers, (partitions) => {
    world.report('two-quorate-parts', `${partitions} both count the arbitrator's vote`);
  });
}
