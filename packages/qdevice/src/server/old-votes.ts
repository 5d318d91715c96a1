/**
 * Tracks votes that outlive the connection on which they were granted.
 *
 * A node that has lost its arbitrator without noticing continues to count its vote. So does a node whose arbitrator
 * restarted and forgot the vote. No other partition may get a vote until such a vote has expired.
 *
 * Only a vote granted to a partition that lacks some of the nodes matters. Each vote applies to one ring, so a vote
 * granted to the whole cluster becomes void as soon as the cluster splits. Before an incomplete partition gets the
 * vote, the record on disk must therefore list at least the nodes of that partition. Usually it already does, and the
 * grant does not have to wait for a disk write. During its grace period, a node with a reservation relies even on a
 * vote granted to the whole cluster, so it must be listed too.
 */
import { type Instant, instantAfter, milliseconds } from '@holdfast/base';
import type { QdeviceRingId } from '../wire/values.ts';
import type { QnetdClusterRecord, QnetdEffect } from './protocol.ts';
import { reservedAfterGrant } from './reservations.ts';
import { sameIds, sameRing } from './rings.ts';
import type { QnetdCluster, QnetdNode, QnetdState } from './state.ts';

/** Number of heartbeats without a message from a node after which its connection is considered dead (T7.13). */
const DEAD_PEER_HEARTBEATS = 1.5;
/** corosync-qdevice detects the loss of the server within this many heartbeats of the last response (T7.49). */
const FORGOTTEN_HEARTBEATS = 2;

/**
 * Hold time for a vote that was won in a split, in heartbeats. The client counts such a vote for 1.95 heartbeats, which must be
 * less than both this value and `FORGOTTEN_HEARTBEATS`.
 */
const CONTESTED_HEARTBEATS = 2.25;

export function deadPeerAt(heardAt: Instant, node: QnetdNode): Instant {
  return instantAfter(heardAt, milliseconds(DEAD_PEER_HEARTBEATS * node.heartbeatMs));
}

/** Returns the time at which the vote of a node whose connection was lost may be given to another partition. */
export function oldVoteEnd(heardAt: Instant, node: QnetdNode): Instant {
  if (!node.holdsContestedVote) return deadPeerAt(heardAt, node);
  return instantAfter(heardAt, milliseconds(CONTESTED_HEARTBEATS * node.heartbeatMs));
}

/**
 * Ends the extended hold for a ring after one of its members has left, because no node counts that ring's vote any
 * longer.
 */
export function voidVoteOfRing({ nodes }: QnetdCluster, ringId: QdeviceRingId): void {
  for (const node of nodes) if (sameRing(node.ringId, ringId)) node.holdsContestedVote = false;
}

/** Returns the time until which a node may still count a vote granted by a previous server process. */
export function forgottenVoteEnd(startedAt: Instant, heartbeatMs: number): Instant {
  return instantAfter(startedAt, milliseconds(FORGOTTEN_HEARTBEATS * heartbeatMs));
}

/**
 * Returns true if a node outside `members` may still be counting a vote. This includes a node that has reconnected
 * but not yet acknowledged the next vote, because Holdfast nodes keep their vote while they reconnect.
 */
export function isVoteTakenElsewhere(
  cluster: QnetdCluster,
  members: readonly number[],
  now: Instant,
): boolean {
  if ([...cluster.endingReservations.keys()].some((node) => !members.includes(node))) return true;
  return [...cluster.oldVotes].some(([node, end]) => now < end && !members.includes(node));
}

/**
 * Returns true if the vote was last granted to exactly these nodes. Every other node lost it before that grant, so the
 * server repeats the grant without waiting for their acknowledgments. Otherwise, the loser of a split that is reset while
 * it reconnects would make the winner's vote expire. Clusters without an identity follow corosync-qnetd, which waits.
 */
export function isRenewal(cluster: QnetdCluster, members: readonly number[]): boolean {
  return cluster.identity !== undefined && sameIds(members, cluster.partition);
}

/**
 * If the server has no records, uses the first list of configured nodes to determine which nodes may hold a vote from
 * a previous server process.
 */
export function addUnknownVotes(state: QnetdState, cluster: QnetdCluster, node: QnetdNode): void {
  if (!cluster.hasUnknownPast || node.configured === undefined) return;
  cluster.hasUnknownPast = false;
  const end = forgottenVoteEnd(state.startedAt, node.heartbeatMs);
  for (const id of node.configured) cluster.oldVotes.set(id, end);
}

/**
 * Records that `members` get the vote. `afterVersion` in the result is the version of the records that must be on
 * disk first, if any. Call this before `unlistOthers`, so that the write for which a failover waits includes the grant.
 * A server that restarted with the older record would withhold the vote for longer than the survivor can wait.
 */
export function recordGrant(
  state: QnetdState,
  cluster: QnetdCluster,
  members: readonly number[],
): { readonly effects: readonly QnetdEffect[]; readonly afterVersion: number | undefined } {
  const heartbeatMs = Math.max(...cluster.nodes.map((node) => node.heartbeatMs));
  const grows =
    heartbeatMs > cluster.heartbeatMs || members.some((id) => !cluster.partition.includes(id));
  const reserved = reservedAfterGrant(cluster, members);
  const hasChanged =
    grows ||
    heartbeatMs !== cluster.heartbeatMs ||
    members.length !== cluster.partition.length ||
    reserved.length !== cluster.reserved.length;
  if (hasChanged) {
    state.version += 1;
    cluster.partition = members;
    cluster.reserved = reserved;
    cluster.heartbeatMs = heartbeatMs;
  }
  if (grows) cluster.grownAtVersion = state.version;
  const isComplete = cluster.nodes.every(({ configured = [] }) =>
    configured.every((id) => members.includes(id)),
  );
  const mustWait =
    (!isComplete || reserved.length > 0) && cluster.grownAtVersion > state.storedVersion;
  return {
    effects: hasChanged ? [{ kind: 'store', version: state.version }] : [],
    afterVersion: mustWait ? cluster.grownAtVersion : undefined,
  };
}

/** Returns the state that must survive a restart. */
export function qnetdRecords(state: QnetdState): {
  readonly version: number;
  readonly clusters: readonly QnetdClusterRecord[];
} {
  const clusters = [...state.clusters.values()]
    .filter(({ partition }) => partition.length > 0)
    .map(({ name, partition, heartbeatMs, identity, reserved }) => ({
      name,
      partition,
      heartbeatMs,
      ...(identity && { identity }),
      ...(reserved.length > 0 && { reserved }),
    }));
  const records = new Map<string, QnetdClusterRecord>(clusters.map((each) => [each.name, each]));
  for (const [name, { identity, nodeIds }] of state.lastQuorate) {
    const votes = records.get(name) ?? { name, partition: [], heartbeatMs: 0 };
    records.set(name, { ...votes, lastQuorate: { identity, nodeIds } });
  }
  return { version: state.version, clusters: [...records.values()] };
}
