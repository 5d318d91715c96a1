/** Applies voting orders between membership changes: operator requests, quorum device votes and timeouts. */
import { type Instant, type NodeId, note } from '@holdfast/base';
import { onRereadOrder, startReload } from './conf-reload.ts';
import { answerAsk, countVotes } from './count.ts';
import { type QuorumDeviceVote, type VotingOrder, readQuorumVotingOrder } from './orders.ts';
import type { QuorumAsk, QuorumEffect } from './protocol.ts';
import { isQuorumOnlyWaiting, recountVotes, type QuorumState, tallyVotes } from './state.ts';
import { memberName, quorumView } from './view.ts';
import { votesNeeded } from './votes.ts';

/** Maximum number of requests that may be waiting for delivery at a time. */
const ASKS_MAX = 64;

/** Handles an operator's request. Rejects it locally if it is already invalid, otherwise multicasts it. */
export function onAsk(state: QuorumState, id: string, ask: QuorumAsk): QuorumEffect[] {
  const refusal =
    state.members.length === 0
      ? 'this node has not joined a membership yet; try again in a moment'
      : state.pendingUntil !== undefined
        ? 'waiting for the quorum device to vote on a new membership; try again in a moment'
        : state.asks.size >= ASKS_MAX
          ? `${ASKS_MAX} requests are already in progress; try again`
          : refusalOf(state, ask);
  if (refusal !== undefined) return [{ kind: 'answer', id, isDone: false, text: refusal }];
  state.asks.set(id, ask.kind);
  return [{ kind: 'order', order: orderFor(id, ask) }];
}

function orderFor(id: string, ask: QuorumAsk): VotingOrder {
  switch (ask.kind) {
    case 'unblock':
      return { kind: 'unblock', ask: id };
    case 'expect':
      return { kind: 'expect', ask: id, votes: ask.votes };
    case 'reload':
      return { kind: 'reload', ask: id };
  }
}

/**
 * Returns the reason why the request must be refused, including the fix, or undefined if it is allowed (T5.27). A reload
 * is decided on delivery, because this node may be the last to see the previous one end.
 */
function refusalOf(state: QuorumState, ask: QuorumAsk): string | undefined {
  const { total, needed } = tallyVotes(state);
  switch (ask.kind) {
    case 'unblock': {
      if (!state.isWaiting)
        return 'this partition is not waiting for other nodes, so there is nothing to unblock';
      const wouldWait = `even if unblocked, this partition has only ${total} of the ${needed} votes needed`;
      return total >= needed
        ? undefined
        : `${wouldWait}; start more nodes or, if all others are off and you accept that their newer data may be lost, lower the expected votes: crm quorum expected ${total}`;
    }
    case 'expect': {
      if (ask.votes < Math.max(1, total)) {
        return `${ask.votes} is less than the ${total} votes present; specify ${Math.max(1, total)} or more`;
      }
      const wanted = votesNeeded(state.config, ask.votes, total);
      if (!state.isQuorate || wanted <= total) return undefined;
      return `with ${ask.votes} expected votes, quorum would require ${wanted} votes, but this partition has only ${total} and would lose quorum; specify a value less than ${2 * total}`;
    }
    case 'reload':
      return undefined;
  }
}

/** Applies a delivered order. Every member applies it at the same point in the message order, with the same result. */
export function onVotingOrder(
  state: QuorumState,
  from: NodeId,
  wire: unknown,
  now: Instant,
): QuorumEffect[] {
  const order = readQuorumVotingOrder(wire);
  if (order === undefined) {
    const text = `${memberName(state, from)} sent a quorum request that this version does not support`;
    return [note('warning', 'unknown-order', text)];
  }
  switch (order.kind) {
    case 'unblock':
    case 'expect':
      return onOperator(state, from, order);
    case 'resume':
      if (isQuorumOnlyWaiting(state)) state.isWaiting = false;
      return recounted(state, []);
    case 'wait-again':
      state.isWaiting = true;
      return recounted(state, []);
    case 'shrink':
      return order.ringSeq === state.ringSeq ? shrink(state, order.expectedVotes) : [];
    case 'device':
      return order.ringSeq === state.ringSeq ? onCast(state, from, order.cast, now) : [];
    case 'device-late':
      return onDeviceLate(state, order.ringSeq, now);
    case 'reload':
      return startReload(state, from, order.ask);
    case 'reread':
      return recounted(state, onRereadOrder(state, from, order));
  }
}

function onOperator(
  state: QuorumState,
  from: NodeId,
  order: VotingOrder & { kind: 'unblock' | 'expect' },
): QuorumEffect[] {
  const refusal = refusalOf(state, order);
  if (refusal !== undefined)
    return answerAsk(state, from, order.ask, { isDone: false, text: refusal });
  const by = `requested on ${memberName(state, from)}`;
  const text =
    order.kind === 'unblock'
      ? `no longer waiting for absent nodes: ${by} by an operator who confirmed that those nodes are not running any resources; the local configuration and data may be stale if those nodes were active more recently`
      : `expected votes changed from ${state.expectedVotes} to ${order.votes}: ${by}`;
  if (order.kind === 'unblock') state.isWaiting = false;
  else {
    state.expectedVotes = order.votes;
    state.highestVotes = order.votes;
  }
  state.isOverridden = true;
  const told = note('warning', order.kind, text);
  const counted = recounted(state, [told]);
  const outcome = `${text}; this partition ${state.isQuorate ? 'has' : 'still has no'} quorum`;
  return [...counted, ...answerAsk(state, from, order.ask, { isDone: true, text: outcome })];
}

/** Recounts the votes after an order. The new count is reported if it has changed or if the order produced effects. */
function recounted(state: QuorumState, effects: QuorumEffect[]): QuorumEffect[] {
  if (state.pendingUntil !== undefined) return effects;
  const before = JSON.stringify(quorumView(state));
  recountVotes(state);
  const seen = quorumView(state);
  return JSON.stringify(seen) === before && effects.length === 0
    ? effects
    : [...effects, { kind: 'quorum', view: seen }];
}

/** Lowers the expected votes to the total votes of the members that remain after the last_man_standing window. */
function shrink(state: QuorumState, left: number): QuorumEffect[] {
  state.shrinkAt = undefined;
  if (!state.isQuorate || left >= state.expectedVotes || left < tallyVotes(state).total) return [];
  const text = `expected votes reduced from ${state.expectedVotes} to ${left} (last_man_standing)`;
  state.expectedVotes = left;
  return [note('notice', 'expected-votes', text), { kind: 'quorum', view: quorumView(state) }];
}

function onCast(
  state: QuorumState,
  from: NodeId,
  cast: QuorumDeviceVote,
  now: Instant,
): QuorumEffect[] {
  const { config, ringSeq } = state;
  const wasOnlyWaiting = isQuorumOnlyWaiting(state);
  state.casts.set(from, cast);
  const counted = countWithDevice(state, cast, now);
  // The recount compares two views that both contain this vote, but the vote decides whether the node may resume.
  if (counted.length === 0 && isQuorumOnlyWaiting(state) !== wasOnlyWaiting)
    counted.push({ kind: 'quorum', view: quorumView(state) });
  return from === config.self ? [...counted, { kind: 'device-counted', ringSeq, cast }] : counted;
}

function countWithDevice(state: QuorumState, cast: QuorumDeviceVote, now: Instant): QuorumEffect[] {
  if (state.pendingUntil === undefined) return recounted(state, []);
  const waited = state.members.filter(({ info }) => info.hasDevice);
  const isOver = cast !== 'none' || waited.every(({ id }) => state.casts.has(id));
  return isOver ? countVotes(state, now) : [];
}

function onDeviceLate(state: QuorumState, ringSeq: number, now: Instant): QuorumEffect[] {
  if (ringSeq !== state.ringSeq || state.pendingUntil === undefined) return [];
  const text = 'the quorum device did not respond in time; its votes are not counted';
  return [note('warning', 'device-late', text), ...countVotes(state, now)];
}
