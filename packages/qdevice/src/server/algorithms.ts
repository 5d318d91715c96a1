/** Decides a node's vote, and determines which events invoke its cluster's algorithm. */
import { type Instant, instantAfter, milliseconds } from '@holdfast/base';
import type { QdeviceVote } from '../wire/values.ts';
import { hasIdentity } from './cluster-identity.ts';
import { decideFfsplit, grantFfsplit } from './ffsplit.ts';
import { decideLms, isNewcomer } from './lms.ts';
import { isRenewal, isVoteTakenElsewhere, recordGrant } from './old-votes.ts';
import type { QnetdEffect } from './protocol.ts';
import type { QnetdCluster, QnetdNode, QnetdState } from './state.ts';
import { decideTwoNodeLms } from './two-node-lms.ts';
import { rememberVote, sendVoteInfo } from './votes.ts';
import { unlistOthers } from './last-quorate.ts';

export type QnetdOccasion =
  | 'initial-config'
  | 'changed-config'
  | 'membership'
  | 'quorum'
  | 'heuristics'
  | 'ask';

/** The vote for the response to a node, and the effects that must precede that response. */
type QnetdDecision = {
  readonly vote: QdeviceVote;
  readonly effects: readonly QnetdEffect[];
  /** The version of the vote records that must be on disk before the response is sent. */
  readonly afterVersion?: number | undefined;
  /** Whether to leave this NACK unrecorded, so that the node still counts as a newcomer. */
  readonly isForgotten?: boolean;
};

/** The events that invoke each algorithm. No other event changes a vote. */
const DECISIVE: Readonly<Record<'lms' | '2nodelms', readonly QnetdOccasion[]>> = {
  lms: ['membership', 'quorum', 'ask'],
  '2nodelms': ['membership'],
};

const RETRY_MS = milliseconds(1000);

export function decideVote(
  state: QnetdState,
  cluster: QnetdCluster,
  node: QnetdNode,
  request: { readonly occasion: QnetdOccasion; readonly now: Instant },
): QnetdDecision {
  if (request.occasion === 'membership') cluster.unreported.delete(node.nodeId);
  const decision =
    cluster.algorithm === 'ffsplit'
      ? answerFfsplit(state, cluster, node, request)
      : answerLms(state, cluster, node, request);
  const { lastDecision } = node;
  rememberVote(node, decision.vote);
  if (decision.isForgotten === true) node.lastDecision = lastDecision;
  return decision;
}

function answerFfsplit(
  state: QnetdState,
  cluster: QnetdCluster,
  node: QnetdNode,
  { occasion, now }: { readonly occasion: QnetdOccasion; readonly now: Instant },
): QnetdDecision {
  if (occasion === 'quorum') return { vote: 'no-change', effects: [] };
  const hasLists = node.configured !== undefined && node.members !== undefined;
  if (occasion === 'initial-config' || !hasLists) return { vote: 'ask-later', effects: [] };
  const effects = decideFfsplit(state, cluster, now);
  return effects === undefined
    ? { vote: 'wait-for-reply', effects: [] }
    : { vote: 'no-change', effects };
}

function answerLms(
  state: QnetdState,
  cluster: QnetdCluster,
  node: QnetdNode,
  { occasion, now }: { readonly occasion: QnetdOccasion; readonly now: Instant },
): QnetdDecision {
  const decisive = cluster.algorithm === '2nodelms' ? DECISIVE['2nodelms'] : DECISIVE.lms;
  if (decisive.includes(occasion)) return decideLmsVote(state, cluster, node, now);
  const vote = occasion === 'ask' ? (node.lastDecision ?? 'ask-later') : 'no-change';
  return { vote, effects: [] };
}

export function lmsAlgorithmOf({ algorithm }: QnetdCluster): typeof decideLms {
  return algorithm === '2nodelms' ? decideTwoNodeLms : decideLms;
}

function decideLmsVote(
  state: QnetdState,
  cluster: QnetdCluster,
  node: QnetdNode,
  now: Instant,
): QnetdDecision {
  const isNew = isNewcomer(cluster, node);
  const decide = lmsAlgorithmOf(cluster);
  const wish = decide(cluster, node, isNew);
  const members = node.members ?? [node.nodeId];
  const isHeld = node.holdsContestedVote || isRenewal(cluster, members);
  const holders = wish === 'ack' && !isHeld ? otherHolders(cluster, members) : [];
  const isTaken = holders.length > 0 || isVoteTakenElsewhere(cluster, members, now);
  if (wish === 'wait-for-reply' || (wish === 'ack' && isTaken)) {
    node.retryAt = instantAfter(now, RETRY_MS);
    return { vote: 'wait-for-reply', effects: holders.flatMap(revokeVote) };
  }
  node.retryAt = undefined;
  if (wish === 'ack') return grantLmsVote(state, cluster, node, now);
  if (!isHeldByLms(cluster, node)) cluster.oldVotes.delete(node.nodeId);
  return { vote: 'nack', effects: [], isForgotten: isNew };
}

function grantLmsVote(
  state: QnetdState,
  cluster: QnetdCluster,
  node: QnetdNode,
  now: Instant,
): QnetdDecision {
  const members = node.members ?? [node.nodeId];
  const { effects: stores, afterVersion } = recordGrant(state, cluster, members);
  const unlisted = unlistOthers(state, cluster, members, now);
  const effects = [...stores, ...unlisted];
  if (cluster.unlisting !== undefined && (unlisted.length > 0 || !node.holdsContestedVote)) {
    node.retryAt = instantAfter(now, RETRY_MS);
    return { vote: 'wait-for-reply', effects };
  }
  cluster.oldVotes.delete(node.nodeId);
  node.holdsContestedVote =
    isHeldByLms(cluster, node) && members.length !== node.configured?.length;
  return { vote: 'ack', effects, afterVersion };
}

/**
 * Returns true if `lms` must not reassign this node's vote until the node has acknowledged a NACK. Such a node keeps
 * feeding its watchdog throughout the long grace period, so a NACK that never reaches the node must not count as
 * revoking the vote.
 */
function isHeldByLms(cluster: QnetdCluster, node: QnetdNode): boolean {
  return cluster.algorithm === 'lms' && hasIdentity(cluster, node);
}

function otherHolders(cluster: QnetdCluster, members: readonly number[]): readonly QnetdNode[] {
  return cluster.nodes.filter(
    (node) => !members.includes(node.nodeId) && isHeldByLms(cluster, node) && !node.hasGivenUpVote,
  );
}

function revokeVote(node: QnetdNode): readonly QnetdEffect[] {
  if (node.unansweredNack !== undefined) return [];
  const hadDecision = node.lastDecision !== undefined;
  const refusal = sendVoteInfo(node, 'nack');
  // A newcomer must keep its newcomer status. Otherwise it could take the vote from the running partition.
  if (!hadDecision) node.lastDecision = undefined;
  return [refusal];
}

/** Returns true if the node may rely on its vote after its connection is lost. */
export function mayCountVote(cluster: QnetdCluster, node: QnetdNode): boolean {
  if (node.lastDecision === 'ack' || node.unansweredNack !== undefined) return true;
  return isHeldByLms(cluster, node) && node.lastDecision === 'nack' && !node.hasGivenUpVote;
}

/** Reevaluates the votes after a node has disconnected or given up its vote, or after an old vote has expired. */
export function decideAgain(
  state: QnetdState,
  cluster: QnetdCluster,
  event: 'gone' | 'free',
  now: Instant,
): readonly QnetdEffect[] {
  if (cluster.algorithm !== 'ffsplit') {
    const waiting = cluster.nodes.filter(
      (node) => node.retryAt !== undefined && hasIdentity(cluster, node),
    );
    return waiting.flatMap((node) => retryVote(state, cluster, node, now));
  }
  if (event === 'free') return grantFfsplit(state, cluster, now);
  return decideFfsplit(state, cluster, now) ?? [];
}

/** Retries the decision for a node whose vote is still undecided. */
export function retryVote(
  state: QnetdState,
  cluster: QnetdCluster,
  node: QnetdNode,
  now: Instant,
): readonly QnetdEffect[] {
  const { vote, effects, afterVersion } = decideLmsVote(state, cluster, node, now);
  if (vote !== 'ack' && vote !== 'nack') return effects;
  return [...effects, sendVoteInfo(node, vote, afterVersion)];
}
