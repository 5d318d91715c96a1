/**
 * The gather phase: nodes exchange joins until they agree on the membership, then circulate a commit token for the
 * new ring (T1.50–T1.61).
 */
import { instantAfter, milliseconds, type NodeId, note } from '@holdfast/base';
import { RING_NODES_MAX } from './fields.ts';
import {
  type CommitToken,
  formatRingId,
  type JoinMessage,
  type CommitTokenMember,
  sameRing,
} from './message.ts';
import { shouldAnswerJoin, shouldInviteNode, NO_JOIN } from './excluded.ts';
import {
  broadcastRingMessage,
  cancelRingTimers,
  setRingTimer,
  nextRingMember,
  emitNote,
  unicastRingMessage,
} from './outbox.ts';
import type { RingId } from './ring-interface.ts';
import { sharesProtocolWith, commonProtocolVersion } from './version-negotiation.ts';
import { ascendingNodes, repeatJoin, formingWait } from './send-join.ts';
import type { RingState } from './state.ts';

/** The increment between ring sequence numbers that Corosync uses. Any positive value preserves the order. */
const RING_SEQ_STEP = 4;
/**
 * When many nodes start at once, all changes that this node learns of within one interval are combined into a single
 * join. The interval is `joinMs` divided by this value.
 */
const JOIN_GAP_SHARE = 5;

/**
 * Enters the gather phase to determine the membership. From here on, no messages of the old ring are delivered or
 * sent.
 */
export function enterGather(state: RingState, reason: string): void {
  if (state.phase.kind === 'operational') {
    const silentMs = Math.round(state.now - state.tokenSeenAt);
    const text = `looking for members: ${reason}; the last token arrived ${silentMs} ms ago`;
    state.out.push(note('info', 'gather', text, { silentMs }));
  }
  state.counters.gathers += 1;
  state.processors.add(state.config.self);
  state.failed.delete(state.config.self);
  cancelRingTimers(state, 'token', 'retransmit', 'hold', 'merge');
  setRingTimer(state, 'consensus', state.config.consensusMs);
  state.consensus = new Set([state.config.self]);
  const soonest = instantAfter(
    state.joinSentAt,
    milliseconds(state.config.joinMs / JOIN_GAP_SHARE),
  );
  if (state.phase.kind === 'gather' && state.now < soonest) state.timers.join = soonest;
  else repeatJoin(state);
  state.phase = { kind: 'gather' };
}

/** Number of consensus timeouts between warnings that suggest a network problem (T1.56). */
const IN_VAIN_TOLD = 4;

function noteInVain(state: RingState): void {
  state.counters.gathersInVain += 1;
  if (state.counters.gathersInVain % IN_VAIN_TOLD !== 0) return;
  const text = `no ring has formed after ${state.counters.gathersInVain} attempts; check whether a firewall is blocking traffic in one direction. Nodes that agree with this one: ${[...state.consensus].join(', ')}`;
  emitNote(state, 'warning', 'no-ring', text);
}

function candidates(state: RingState): readonly NodeId[] {
  return ascendingNodes(state.processors).filter((id) => !state.failed.has(id));
}

function allAgree(state: RingState): boolean {
  return candidates(state).every((id) => state.consensus.has(id));
}

/** Handles a join according to the current phase (T1.51). */
export function onRingJoin(state: RingState, join: JoinMessage): void {
  if (join.sender !== state.config.self) {
    state.counters.joinsReceived += 1;
    state.heard.set(join.sender, join.ringSeq);
  }
  if (isTooMany(state, join)) return;
  if (!sharesProtocolWith(state, join)) {
    state.counters.joinsIgnored += 1;
    return;
  }
  state.maxRingSeq = Math.max(state.maxRingSeq, join.ringSeq);
  compareDigest(state, join);
  if (isOverheard(state, join)) {
    state.counters.joinsIgnored += 1;
    return;
  }
  const { phase } = state;
  switch (phase.kind) {
    case 'stopped':
      return;
    case 'operational':
      if (!join.failed.includes(state.config.self)) considerAtWork(state, join);
      return;
    case 'gather':
      consider(state, join);
      return;
    case 'commit':
    case 'recovery': {
      const ringId = phase.kind === 'commit' ? phase.ringId : phase.recovery.store.ringId;
      const members = phase.kind === 'commit' ? phase.members : phase.recovery.members;
      if (!members.includes(join.sender)) return;
      if (join.ringSeq < ringId.seq && !hasMovedOn(state, join, members)) return;
      merge(state, join);
      enterGather(state, `${join.sender} is looking for members again`);
      return;
    }
  }
}

/**
 * Returns true if a member of a forming ring will not commit to that ring because, after agreeing on the membership,
 * the member discovered other nodes or declared that a node had failed.
 *
 * Without this check, the members that have committed would wait for that member until the token timed out. A join
 * sent before the member agreed contains only a subset of what this node already knew.
 */
function hasMovedOn(state: RingState, join: JoinMessage, members: readonly NodeId[]): boolean {
  const isOld = isSubset(join.processors, state.processors) && isSubset(join.failed, state.failed);
  if (isOld) return false;
  const wanted = join.processors.filter((id) => !join.failed.includes(id));
  return !sameSet(new Set(members), wanted);
}

/**
 * Returns true if the join would raise the node count beyond that of any real cluster, which indicates fabricated
 * IDs.
 */
function isTooMany(state: RingState, join: JoinMessage): boolean {
  const { processors } = state;
  if (processors.size + join.processors.length + join.failed.length <= RING_NODES_MAX) return false;
  const known = [...join.processors, ...join.failed].filter((id) => processors.has(id));
  const isOver =
    processors.size + join.processors.length + join.failed.length - known.length > RING_NODES_MAX;
  if (isOver) state.counters.joinsIgnored += 1;
  return isOver;
}

/** Logs that a peer's configuration differs. The message is logged once each time a difference appears. */
function compareDigest(state: RingState, { sender, digest }: JoinMessage): void {
  const mine = state.config.digest ?? 0;
  if (mine === 0 || digest === 0 || digest === mine) {
    state.differing.delete(sender);
    return;
  }
  if (state.differing.has(sender) || sender === state.config.self) return;
  state.differing.add(sender);
  const text = `node ${sender} has a different configuration; make the files identical, then reload both nodes`;
  emitNote(state, 'error', 'configuration-differs', text);
}

/** Returns true for a join that is outdated or comes from a node with which no ring can be formed (T1.92). */
function isOverheard(state: RingState, join: JoinMessage): boolean {
  const { sender, ringSeq, isLeaving } = join;
  if (sender === state.config.self) return false;
  if (state.members.includes(sender)) return ringSeq < state.store.ringId.seq;
  if (state.phase.kind === 'gather' && state.processors.has(sender)) return false;
  return isLeaving || !shouldAnswerJoin(state, join);
}

function considerAtWork(state: RingState, join: JoinMessage): void {
  if (consider(state, join)) return;
  enterGather(state, `${join.sender} is looking for members`);
  state.inbox.push(join);
}

/** Processes a join (T1.52). Returns true if it caused a phase transition. */
function consider(state: RingState, join: JoinMessage): boolean {
  if (isOurs(state, join)) {
    if (!join.isLeaving) state.consensus.add(join.sender);
    return commitIfAgreed(state);
  }
  if (isSubset(join.processors, state.processors) && isSubset(join.failed, state.failed))
    return false;
  if (state.failed.has(join.sender)) return false;
  const known = state.processors.size + state.failed.size;
  merge(state, join);
  // Failure reports that were not accepted change nothing. Responding to them would cause an endless exchange of
  // joins.
  if (state.phase.kind === 'gather' && state.processors.size + state.failed.size === known)
    return false;
  enterGather(state, `${join.sender} reports a different membership`);
  // If the sender's sets already match the merged ones, count its agreement without waiting for another join.
  if (isOurs(state, join) && !join.isLeaving) state.consensus.add(join.sender);
  return true;
}

function isOurs(state: RingState, join: JoinMessage): boolean {
  return sameSet(state.processors, join.processors) && sameSet(state.failed, join.failed);
}

function merge(state: RingState, join: JoinMessage): void {
  const { self } = state.config;
  for (const id of join.processors) state.processors.add(id);
  if (join.isLeaving || join.failed.includes(self)) {
    state.processors.add(join.sender);
    state.failed.add(join.sender);
  } else if (state.members.includes(join.sender)) {
    for (const id of join.failed) {
      state.processors.add(id);
      state.failed.add(id);
    }
  }
}

function commitIfAgreed(state: RingState): boolean {
  if (state.phase.kind !== 'gather' || !allAgree(state)) return false;
  const members = candidates(state);
  if (members[0] !== state.config.self || isTooSoonAlone(state, members)) return false;
  const ringId = { representative: state.config.self, seq: state.maxRingSeq + RING_SEQ_STEP };
  const version = commonProtocolVersion(state, members);
  enterCommit(state, { kind: 'commit', ringId, tokenSeq: 0, members, info: [], version });
  return true;
}

function isTooSoonAlone({ aloneFrom, now }: RingState, members: readonly NodeId[]): boolean {
  return members.length === 1 && aloneFrom !== undefined && now < aloneFrom;
}

function sameSet(set: ReadonlySet<NodeId>, list: readonly NodeId[]): boolean {
  return set.size === list.length && isSubset(list, set);
}

function isSubset(list: readonly NodeId[], set: ReadonlySet<NodeId>): boolean {
  return list.every((id) => set.has(id));
}

/** Adds this node's recovery information to the commit token and forwards it (T1.59). */
function enterCommit(state: RingState, commit: CommitToken): void {
  const { store, config } = state;
  const mine: CommitTokenMember = {
    oldRingId: store.ringId,
    aru: store.aru,
    settled: Math.max(store.delivered, store.stable),
    hasAll: store.aru === store.high,
  };
  const info = withHonestFlags([...commit.info, mine]);
  state.counters.commits += 1;
  state.ringSeq = commit.ringId.seq;
  state.maxRingSeq = Math.max(state.maxRingSeq, commit.ringId.seq);
  state.out.push({ kind: 'persist-ring-seq', seq: commit.ringId.seq });
  cancelRingTimers(state, 'join', 'consensus', 'hold', 'merge');
  setRingTimer(state, 'token', config.tokenMs);
  setRingTimer(state, 'retransmit', formingWait(state));
  const sent: CommitToken = { ...commit, tokenSeq: commit.tokenSeq + 1, info };
  state.phase = { kind: 'commit', ringId: commit.ringId, members: commit.members, sent };
  unicastRingMessage(state, nextRingMember(commit.members, config.self), sent);
}

/** Clears `hasAll` for each member that lacks a message held by another member of the same old ring. */
function withHonestFlags(info: readonly CommitTokenMember[]): readonly CommitTokenMember[] {
  return info.map((each) => {
    const best = Math.max(
      ...info.filter((other) => sameRing(other.oldRingId, each.oldRingId)).map(({ aru }) => aru),
    );
    return each.aru < best ? { ...each, hasAll: false } : each;
  });
}

/**
 * Accepts a commit token in the gather phase if it matches the agreed membership and it is this node's turn (T1.60).
 */
export function onCommitInGather(state: RingState, commit: CommitToken): void {
  const { self } = state.config;
  const members = candidates(state);
  const isAgreed =
    commit.members.length === members.length &&
    commit.members.every((id, index) => id === members[index]);
  if (!isAgreed || commit.ringId.seq <= state.ringSeq) return;
  if (
    commit.members[commit.info.length] !== self ||
    commit.ringId.representative !== commit.members[0]
  )
    return;
  enterCommit(state, commit);
}

/** Handles expiry of the consensus timeout, the deadline for all nodes to respond (T1.55). */
export function onConsensusTimeout(state: RingState): void {
  noteInVain(state);
  if (allAgree(state)) {
    state.consensus = new Set([state.config.self]);
    setRingTimer(state, 'token', state.config.tokenMs);
    return;
  }
  for (const id of candidates(state)) if (!state.consensus.has(id)) state.failed.add(id);
  enterGather(state, 'some nodes did not respond');
}

/** Handles a message from another ring of this cluster by forming a ring with its sender (T1.41, T1.44). */
export function onForeignRingMessage(state: RingState, sender: NodeId, ringId: RingId): void {
  const { phase, previousRing } = state;
  if (!state.heard.has(sender)) state.heard.set(sender, NO_JOIN);
  // A member with a newer ring has either restarted or declared that this node has failed, so the current token will
  // not return.
  const isBehind = ringId.seq <= state.store.ringId.seq;
  const isKnown =
    phase.kind === 'operational'
      ? (state.members.includes(sender) && isBehind) || sameRing(ringId, state.store.ringId)
      : phase.kind !== 'gather' || state.processors.has(sender);
  if (isKnown || (previousRing !== undefined && sameRing(ringId, previousRing))) return;
  if (!shouldInviteNode(state, sender)) return;
  state.processors.add(sender);
  enterGather(state, `detected ring ${formatRingId(ringId)} of node ${sender}`);
}

/** On the representative, periodically searches for configured nodes that are not in the ring. */
export function detectMerges(state: RingState): void {
  if (state.phase.kind !== 'operational' || state.members[0] !== state.config.self) return;
  setRingTimer(state, 'merge', state.config.mergeMs);
  if (state.config.nodes.every((id) => state.members.includes(id))) return;
  broadcastRingMessage(
    state,
    { kind: 'merge', sender: state.config.self, ringId: state.store.ringId },
    false,
  );
}
