/**
 * Reservations, which let a node wait for a restarted server's decision without being reset.
 *
 * Invariant: while a node is listed in `reserved`, in memory or on disk, no server has given the node's vote to
 * another partition within two heartbeats of the node's last request, unless the node gave up the vote. The server
 * reports the reservation when the node connects.
 *
 * The vote of a silent node is normally reassigned after 1.5 heartbeats. This is allowed only after the end of the
 * reservation has been recorded on disk, because the next server process would otherwise report a reservation that had
 * not been honored. If the disk fails, the vote is reassigned after two heartbeats.
 */
import { type Instant, instantAfter, milliseconds } from '@holdfast/base';
import { hasIdentity } from './cluster-identity.ts';
import type { QnetdEffect } from './protocol.ts';
import type { QnetdCluster, QnetdNode, QnetdState } from './state.ts';

/** Must not exceed the time for which a restarted server holds the recorded votes. */
const RESERVED_HEARTBEATS = 2;

/** Returns the reservations after the vote is granted to `members`. Only nodes with an identity use reservations. */
export function reservedAfterGrant(
  cluster: QnetdCluster,
  members: readonly number[],
): readonly number[] {
  const connected = cluster.nodes.filter((node) => hasIdentity(cluster, node));
  return members.filter(
    (id) => cluster.reserved.includes(id) || connected.some(({ nodeId }) => nodeId === id),
  );
}

/** Ends the reservation of a node whose connection was lost. */
export function endReservation(
  state: QnetdState,
  cluster: QnetdCluster,
  { nodeId, heartbeatMs, holdsContestedVote }: QnetdNode,
  heardAt: Instant,
): readonly QnetdEffect[] {
  // A contested vote is held for longer than a reservation lasts.
  if (holdsContestedVote || !cluster.reserved.includes(nodeId)) return [];
  cluster.reserved = cluster.reserved.filter((id) => id !== nodeId);
  state.version += 1;
  const until = instantAfter(heardAt, milliseconds(RESERVED_HEARTBEATS * heartbeatMs));
  cluster.endingReservations.set(nodeId, { version: state.version, until });
  return [{ kind: 'store', version: state.version }];
}

/**
 * Removes the reservations that have expired or whose end has been recorded on disk. Returns true if any were removed.
 */
export function releaseReservations(
  { storedVersion }: QnetdState,
  { endingReservations }: QnetdCluster,
  now: Instant,
): boolean {
  const before = endingReservations.size;
  for (const [id, { version, until }] of endingReservations)
    if (version <= storedVersion || until <= now) endingReservations.delete(id);
  return endingReservations.size < before;
}
