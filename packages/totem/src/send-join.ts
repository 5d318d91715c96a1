/** Sends and repeats join messages, which list the nodes that the local node knows about (T1.50, T1.53). */
import { milliseconds, type Milliseconds, type NodeId } from '@holdfast/base';
import type { JoinMessage } from './message.ts';
import { broadcastRingMessage, setRingTimer } from './outbox.ts';
import type { RingState } from './state.ts';

/** With up to this many nodes, joins are repeated every `joinMs`. */
const OFTEN_UP_TO = 4;
/** Minimum number of times that a join is sent before silent nodes are declared failed, regardless of cluster size. */
const REPEATED_MIN = 10;

/**
 * Returns the interval between joins. Every node sends joins to every other, so the interval grows with the node
 * count to keep the rate at each receiver constant.
 */
export function joinWait({ config, processors }: RingState): Milliseconds {
  const wait = config.joinMs * Math.max(1, processors.size / OFTEN_UP_TO);
  return milliseconds(Math.max(config.joinMs, Math.min(wait, config.consensusMs / REPEATED_MIN)));
}

/**
 * Returns the token retransmit interval while a ring is forming.
 *
 * A node that has not yet received the last join drops the token, but is ready a moment later. The normal retransmit
 * interval would be too long in a large cluster, because it grows with the token timeout.
 */
export function formingWait(state: RingState): Milliseconds {
  return milliseconds(Math.min(state.config.tokenRetransmitMs, joinWait(state)));
}

/** Sends a join and schedules the next one. */
export function repeatJoin(state: RingState): void {
  setRingTimer(state, 'join', joinWait(state));
  state.joinSentAt = state.now;
  sendJoin(state);
}

function sendJoin(state: RingState): void {
  const join: JoinMessage = {
    kind: 'join',
    sender: state.config.self,
    processors: ascendingNodes(state.processors),
    failed: ascendingNodes(state.failed),
    ringSeq: state.ringSeq,
    digest: state.config.digest ?? 0,
    isLeaving: false,
    protocol: state.protocol,
  };
  broadcastRingMessage(state, join, true);
}

/** Announces that this node is leaving, so that the others need not wait for the token timeout (T1.53). */
export function sendLeave(state: RingState): void {
  const { self } = state.config;
  const join: JoinMessage = {
    kind: 'join',
    sender: self,
    processors: ascendingNodes(state.processors).filter((id) => id !== self),
    failed: ascendingNodes(new Set([...state.failed, self])),
    ringSeq: state.ringSeq,
    digest: state.config.digest ?? 0,
    isLeaving: true,
  };
  broadcastRingMessage(state, join, false);
}

export function ascendingNodes(nodes: Iterable<NodeId>): readonly NodeId[] {
  return [...nodes].sort((a, b) => a - b);
}
