/**
 * The `ffsplit` algorithm for an even number of nodes, which gives the vote to exactly one of two halves (T7.42). The
 * vote is first revoked from all other nodes and is granted only after they have acknowledged.
 */
import type { Instant } from '@holdfast/base';
import { hasIdentity } from './cluster-identity.ts';
import { isRenewal, isVoteTakenElsewhere, recordGrant } from './old-votes.ts';
import type { QnetdEffect } from './protocol.ts';
import { withReturningMembers } from './returning-nodes.ts';
import { isTieBreakNode, sameIds, sameRing } from './rings.ts';
import type { QnetdCluster, QnetdNode, QnetdState } from './state.ts';
import { sendVoteInfo } from './votes.ts';
import { isWaitingForOthers, unlistOthers } from './last-quorate.ts';

/** Chooses the winning partition. Returns undefined while the nodes' lists are still inconsistent. */
export function decideFfsplit(
  state: QnetdState,
  cluster: QnetdCluster,
  now: Instant,
): readonly QnetdEffect[] | undefined {
  cluster.chosen = undefined;
  if (!isStable(cluster)) return undefined;
  // A stale node that booted first must not keep the vote from the one that can resume.
  const able = cluster.nodes.filter(
    ({ members = [] }) => !isWaitingForOthers(state, cluster, members),
  );
  cluster.chosen = bestFfsplitPartition(cluster, able.length > 0 ? able : cluster.nodes);
  // A node that has not reported its partition yet may still win. With wait_for_all, even a brief refusal ends its quorum.
  const losers = cluster.nodes.filter(
    ({ nodeId, members }) => members !== undefined && !cluster.chosen?.includes(nodeId),
  );
  const refusals = losers.map((node) => sendVoteInfo(node, 'nack'));
  return [...refusals, ...grantFfsplit(state, cluster, now)];
}

export function bestFfsplitPartition(
  cluster: QnetdCluster,
  candidates: readonly QnetdNode[] = cluster.nodes,
): readonly number[] {
  const best = candidates.reduce<QnetdNode | undefined>(
    (sofar, node) => (isBetter(cluster, node, sofar) ? node : sofar),
    undefined,
  );
  return best?.members ?? [];
}

/** Grants the vote to the chosen nodes as soon as no other node can still hold it. */
export function grantFfsplit(
  state: QnetdState,
  cluster: QnetdCluster,
  now: Instant,
): readonly QnetdEffect[] {
  const { chosen } = cluster;
  if (chosen === undefined || chosen.length === 0) return [];
  const isOutside = ({ nodeId }: QnetdNode): boolean => !chosen.includes(nodeId);
  const isRevoking = cluster.nodes.some(
    (node) => isOutside(node) && node.unansweredNack !== undefined,
  );
  if (isRevoking && !isRenewal(cluster, chosen)) return [];
  if (isVoteTakenElsewhere(cluster, chosen, now)) return [];
  const { effects: stores, afterVersion } = recordGrant(state, cluster, chosen);
  const effects = [...stores, ...unlistOthers(state, cluster, chosen, now)];
  if (cluster.unlisting !== undefined) return effects;
  cluster.chosen = undefined;
  const winners = cluster.nodes.filter((node) => !isOutside(node));
  for (const node of winners) {
    cluster.oldVotes.delete(node.nodeId);
    node.holdsContestedVote =
      hasIdentity(cluster, node) && chosen.length * 2 === node.configured?.length;
  }
  return [...effects, ...winners.map((node) => sendVoteInfo(node, 'ack', afterVersion))];
}

/**
 * Returns true if all connected nodes report the same configuration, and all nodes of each partition report the same
 * ring. A Holdfast node that has not sent its configuration yet may have died, so only its own partition waits for it.
 */
function isStable(cluster: QnetdCluster): boolean {
  const { nodes } = cluster;
  const reported = nodes.filter(
    (node) => node.configured !== undefined || !hasIdentity(cluster, node),
  );
  return reported.every(({ configured = [], members = [], ringId }) => {
    const mates = nodes.filter(({ nodeId }) => members.includes(nodeId));
    return (
      reported.every((other) => sameIds(other.configured ?? [], configured)) &&
      mates.every(
        (mate) =>
          sameRing(mate.ringId, ringId) && members.every((id) => mate.members?.includes(id)),
      )
    );
  });
}

function isBetter(cluster: QnetdCluster, node: QnetdNode, best: QnetdNode | undefined): boolean {
  const { configured = [], members = [] } = node;
  if (members.length * 2 !== configured.length) return members.length * 2 > configured.length;
  for (const mark of [partitionScore, countConnected]) {
    const difference = mark(cluster, members) - mark(cluster, best?.members ?? []);
    if (difference !== 0) return difference > 0;
  }
  if (best !== undefined && cluster.nodes.every((each) => each.keepsActivePartition)) {
    const wasActive = cluster.partition.includes(node.nodeId);
    if (wasActive !== cluster.partition.includes(best.nodeId)) return wasActive;
  }
  return members.some((id) => isTieBreakNode(cluster.tieBreaker, configured, id));
}

function connectedMembers(cluster: QnetdCluster, members: readonly number[]): readonly QnetdNode[] {
  return withReturningMembers(
    cluster,
    cluster.nodes.filter(({ nodeId }) => members.includes(nodeId)),
  );
}

function countConnected(cluster: QnetdCluster, members: readonly number[]): number {
  return connectedMembers(cluster, members).length;
}

function partitionScore(cluster: QnetdCluster, members: readonly number[]): number {
  return connectedMembers(cluster, members)
    .map(({ heuristics }) => (heuristics === 'pass' ? 2 : heuristics === 'fail' ? 0 : 1))
    .reduce<number>((sum, each) => sum + each, 0);
}
