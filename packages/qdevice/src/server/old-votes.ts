/**
 * Votes that outlive the connection they were given over. A node that lost its arbitrator without
 * noticing goes on counting its vote; so does one whose arbitrator was restarted and has forgotten it.
 * Until such a vote has run out, no other partition gets one.
 *
 * Only the vote for an incomplete partition matters: one for all nodes is void as soon as they split,
 * because each vote is for one ring. So what is on disk must name, before an incomplete partition gets
 * the vote, at least the nodes in it. In most cases it does already, and nobody waits for the disk.
 */
import { type Instant, instantAfter, milliseconds } from '@holdfast/base';
import type { QnetdClusterRecord, QnetdEffect } from './protocol.ts';
import type { QnetdCluster, QnetdNode, QnetdState } from './state.ts';

/** Of a heartbeat, after the last message of a node: its connection is dead (T7.13). */
const DEAD_PEER_HEARTBEATS = 1.5;
/** After the last answer to a node: corosync-qdevice has noticed that it gets none (T7.49). */
const FORGOTTEN_HEARTBEATS = 2;

/** The client counts the vote of a half for 1.875 heartbeats, which must be less than this and the above. */
const HALF_HEARTBEATS = 2.25;

export function deadPeerAt(heardAt: Instant, node: QnetdNode): Instant {
  return instantAfter(heardAt, milliseconds(DEAD_PEER_HEARTBEATS * node.heartbeatMs));
}

/** Returns when the vote of a node whose connection was lost may be given to another partition. */
export function oldVoteEnd(heardAt: Instant, node: QnetdNode): Instant {
  if (!node.holdsVoteOfHalf) return deadPeerAt(heardAt, node);
  return instantAfter(heardAt, milliseconds(HALF_HEARTBEATS * node.heartbeatMs));
}

/** Until when a node may count a vote that a process before this one gave. */
export function forgottenVoteEnd(startedAt: Instant, heartbeatMs: number): Instant {
  return instantAfter(startedAt, milliseconds(FORGOTTEN_HEARTBEATS * heartbeatMs));
}

/**
 * Does a node outside `members` perhaps still count a vote? One that is back does too, until it has
 * acknowledged the next one: Holdfast's nodes keep a vote while they reconnect.
 */
export function isVoteTakenElsewhere(
  cluster: QnetdCluster,
  members: readonly number[],
  now: Instant,
): boolean {
  return [...cluster.oldVotes].some(([node, end]) => now < end && !members.includes(node));
}

/** The first list of configured nodes tells who may have a vote that nobody here knows of. */
export function addUnknownVotes(state: QnetdState, cluster: QnetdCluster, node: QnetdNode): void {
  if (!cluster.hasUnknownPast || node.configured === undefined) return;
  cluster.hasUnknownPast = false;
  const end = forgottenVoteEnd(state.startedAt, node.heartbeatMs);
  for (const id of node.configured) {
    if (cluster.nodes.every(({ nodeId }) => nodeId !== id)) cluster.oldVotes.set(id, end);
  }
}

/**
 * Notes down that `members` get the vote. The answer names the version of the records that must be on
 * disk first, if any.
 */
export function recordGrant(
  state: QnetdState,
  cluster: QnetdCluster,
  members: readonly number[],
): { readonly effects: readonly QnetdEffect[]; readonly afterVersion: number | undefined } {
  const heartbeatMs = Math.max(...cluster.nodes.map((node) => node.heartbeatMs));
  const grows =
    heartbeatMs > cluster.heartbeatMs || members.some((id) => !cluster.partition.includes(id));
  const hasChanged =
    grows || heartbeatMs !== cluster.heartbeatMs || members.length !== cluster.partition.length;
  if (hasChanged) {
    state.version += 1;
    cluster.partition = members;
    cluster.heartbeatMs = heartbeatMs;
  }
  if (grows) cluster.grownAtVersion = state.version;
  const isComplete = cluster.nodes.every(({ configured = [] }) =>
    configured.every((id) => members.includes(id)),
  );
  const mustWait = !isComplete && cluster.grownAtVersion > state.storedVersion;
  return {
    effects: hasChanged ? [{ kind: 'store', version: state.version }] : [],
    afterVersion: mustWait ? cluster.grownAtVersion : undefined,
  };
}

/** What must be found again after a restart. */
export function qnetdRecords(state: QnetdState): {
  readonly version: number;
  readonly clusters: readonly QnetdClusterRecord[];
} {
  const clusters = [...state.clusters.values()]
    .filter(({ partition }) => partition.length > 0)
    .map(({ name, partition, heartbeatMs, identity }) => ({
      name,
      partition,
      heartbeatMs,
      ...(identity && { identity }),
    }));
  return { version: state.version, clusters };
}
