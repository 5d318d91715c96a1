/** Checks that two separate partitions are never quorate at the same time, if the quorum options promise that. */
import { hasGivenUpDeviceVote, quorumView } from '@holdfast/quorum';
import type { Daemon, Host, World } from '@holdfast/world';
import type { Waivers } from '../run/waivers.ts';
import {
  type ClusterDesign,
  isFencedByWatchdog,
  isPlainPair,
  lowersExpectedVotes,
  votesOf,
  waitsForAll,
} from '../scenario/scenario.ts';

/** Returns the members of the node's quorate partition, or undefined if the node is not allowed to act. */
export function quorateMembers({ daemon }: Host): readonly number[] | undefined {
  if (daemon === undefined) return undefined;
  const {
    controller: { view, quorum },
    trust,
  } = daemon.node;
  const isQuorate = view.kind === 'agreed' && quorum.kind === 'quorate' && trust.kind === 'sure';
  return isQuorate && isActing(daemon) ? view.members : undefined;
}

/** A node that has announced the end of its vote is about to count that, and may only finish what it has begun. */
function isActing(daemon: Daemon): boolean {
  const { quorum, fencer } = daemon.node;
  const isGivingUp = hasGivenUpDeviceVote(quorum) && quorumView(quorum).device?.isCounted === true;
  return daemon.isCurrent() && !(isGivingUp && fencer.jobs.size === 0);
}

/** Returns the members of the node's partition if that partition counts the arbitrator's vote. */
function votedMembers({ daemon }: Host): readonly number[] | undefined {
  if (daemon === undefined || !isActing(daemon) || daemon.node.trust.kind !== 'sure')
    return undefined;
  const { view } = daemon.node.controller;
  const isCounted =
    view.kind === 'agreed' &&
    daemon.node.controller.quorum.kind !== 'pending' &&
    quorumView(daemon.node.quorum).device?.isCounted === true;
  return isCounted ? view.members : undefined;
}

/** Calls `report` whenever two partitions without a common member both satisfy `membersOf`. */
export function watchPartitions(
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

/**
 * Reports `divided-quorum` if a node remains quorate although the members that it has just lost are a majority of the
 * votes that they expect. If those members are running and can reach each other, there are two quorate partitions.
 */
function watchLostMajorities(world: World, cluster: ClusterDesign, waivers: Waivers): void {
  type Count = { readonly members: readonly number[]; readonly expectedVotes: number };
  const quorateCounts = new WeakMap<Daemon, Count>();
  world.on('stepped', ({ node, machine: { quorum } }) => {
    const { daemon } = world.host(node);
    if (daemon === undefined) return;
    const previous = quorateCounts.get(daemon);
    if (!quorum.isQuorate) {
      quorateCounts.delete(daemon);
      return;
    }
    const members = quorum.members.map(({ id }) => id);
    // A member that has said goodbye forms no other partition.
    const staying = members.filter((id) => !quorum.leavers.has(id));
    quorateCounts.set(daemon, { members: staying, expectedVotes: quorum.expectedVotes });
    if (previous === undefined || waivers.has('one-quorum')) return;
    const lost = previous.members.filter((id) => !members.some((member) => member === id));
    if (2 * votesOf(cluster, lost) > previous.expectedVotes)
      world.report(
        'divided-quorum',
        `${node} is quorate in partition ${members.join(' ')}, but ${lost.join(' ')} have a majority of ${previous.expectedVotes} expected votes`,
      );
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
  if (lowersExpectedVotes(cluster)) watchLostMajorities(world, cluster, waivers);
  if (cluster.arbitrator === undefined) return;
  watchPartitions(world, votedMembers, (partitions) => {
    world.report('two-quorate-parts', `${partitions} both count the arbitrator's vote`);
  });
}
