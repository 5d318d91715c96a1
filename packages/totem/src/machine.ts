/**
 * The Totem single-ring ordering and membership protocol as a pure state machine.
 *
 * The phases are:
 * gather → commit, when all nodes agree on the membership
 * commit → recovery, when the commit token has circulated once
 * recovery → operational, when all members have all messages
 * any phase → gather, on token loss, join, merge or timeout
 *
 * See Amir, Moser, Melliar-Smith, Agarwal, Ciarfella: The Totem single-ring ordering and membership protocol, ACM
 * TOCS 13(4), 1995, and rules T1.x of docs/internals/spec/totem-quorum.md.
 */
import {
  instantAfter,
  assert,
  earliestInstant,
  formatDuration,
  type Instant,
  instant,
  milliseconds,
  type Milliseconds,
  type NodeId,
} from '@holdfast/base';
import { decodeRingFrame } from './codec.ts';
import { enterGather, onCommitInGather, onForeignRingMessage, onRingJoin } from './gather.ts';
import { excludeNode } from './early-exclusion.ts';
import { joinWait, sendLeave } from './send-join.ts';
import { type CommitToken, type McastMessage, type RingMessage, sameRing } from './message.ts';
import { onHoldCancel, onRingMcast, onToken, wakeIdleRing } from './operational.ts';
import { cancelRingTimers, emitNote } from './outbox.ts';
import { checkRingDatagram, isNewIncarnation } from './peer-incarnations.ts';
import {
  describeSendRefusal,
  enqueuePayload,
  isSendQueueEmpty,
  type SendRefusal,
} from './queue.ts';
import { enterRecovery, onRecoveryMcast, onRecoveryToken, startTokens } from './recovery.ts';
import {
  checkRingLimits,
  type RingConfig,
  type RingEffect,
  type RingInput,
  type RingState,
} from './state.ts';
import { storeMessage } from './store.ts';
import { expireRingTimers, expireToken } from './timers.ts';

/** Maximum number of loopback messages that one input may cause. Exceeding it indicates an endless loop. */
const INBOX_MAX = 200_000;

export function stepRing(state: RingState, input: RingInput, now: Instant): RingEffect[] {
  state.out = [];
  state.now = now;
  if (input.kind !== 'leave' && input.kind !== 'start') {
    checkFrozen(state);
    expireToken(state);
  }
  take(state, input);
  drain(state);
  state.wantedAt = ringDeadline(state);
  const { out } = state;
  state.out = [];
  return out;
}

export function ringDeadline(state: RingState): Instant | undefined {
  const { token, retransmit, hold, join, consensus, merge } = state.timers;
  return earliestInstant(token, retransmit, hold, join, consensus, merge);
}

/** A driver must freeze the ring when the thread that consumes its events has made no progress for this long. */
export const MAIN_THREAD_STALL_MS_MAX = milliseconds(60_000);

/**
 * Returns the duration of a freeze that exceeded the token timeout, or undefined if there was no such freeze. Because
 * a freeze invalidates the node's view of the ring, the driver must call this function before acting.
 */
export function ringFrozenMs(state: RingState, now: Instant): Milliseconds | undefined {
  const { wantedAt, config, phase } = state;
  if (phase.kind === 'stopped' || wantedAt === undefined || now - wantedAt <= config.tokenMs)
    return undefined;
  return milliseconds(now - wantedAt);
}

/**
 * Invalidates the view after a freeze. This runs first, so that no input received or queued in the meantime is
 * processed in the old view.
 */
function checkFrozen(state: RingState): void {
  const { now, config, counters } = state;
  const length = ringFrozenMs(state, now);
  if (length === undefined) return;
  counters.freezes += 1;
  counters.frozenMsMax = Math.max(counters.frozenMsMax, length);
  const text = `this node was frozen for ${formatDuration(length)} and its ring membership has expired; forming a new ring`;
  emitNote(state, 'warning', 'frozen', text);
  state.isVoid = true;
  state.voidUpTo = state.store.ringId.seq;
  // Datagrams in the socket buffer were sent before the freeze ended. Nodes that are still running will resend them.
  state.deafUntil = instantAfter(now, config.joinMs);
  // Nodes that were declared failed may have returned, and their responses will not be accepted until reception
  // resumes at `deafUntil`.
  state.failed = new Set();
  state.aloneFrom = instantAfter(now, milliseconds(3 * joinWait(state)));
  enterGather(state, 'this node was frozen');
}

function take(state: RingState, input: RingInput): void {
  switch (input.kind) {
    case 'start':
      enterGather(state, 'start');
      return;
    case 'datagram':
      onDatagram(state, input.bytes);
      return;
    case 'multicast':
      multicast(state, input);
      return;
    case 'configure':
      configure(state, input.config);
      return;
    case 'exclude':
      excludeNode(state, input.node);
      return;
    case 'leave':
      sendLeave(state);
      cancelRingTimers(state, 'token', 'retransmit', 'hold', 'join', 'consensus', 'merge');
      state.phase = { kind: 'stopped' };
      state.hasLeft = true;
      return;
    case 'tick':
      expireRingTimers(state);
      return;
  }
}

function multicast(state: RingState, input: RingInput & { kind: 'multicast' }): void {
  const { payload, isSafe = false } = input;
  const { queue } = state;
  const wasEmpty = isSendQueueEmpty(queue);
  const why: SendRefusal | undefined = state.hasLeft
    ? 'left'
    : enqueuePayload(queue, { payload, isSafe });
  if (why !== undefined) {
    state.counters.refused += 1;
    state.out.push({
      kind: 'refused',
      payload,
      why,
      text: describeSendRefusal(why, payload.length),
    });
    return;
  }
  countWaiting(state);
  if (wasEmpty) wakeIdleRing(state);
}

function countWaiting({ counters, queue }: RingState): void {
  const payloads = queue.waiting.length - queue.head;
  counters.payloadsSent += 1;
  if (payloads > counters.queuePayloadsMax) counters.queuePayloadsMax = payloads;
  if (queue.bytes > counters.queueBytesMax) counters.queueBytesMax = queue.bytes;
}

function configure(state: RingState, config: RingConfig): void {
  const { self, clusterName } = state.config;
  assert(
    config.self === self && config.clusterName === clusterName,
    'the node ID and cluster name do not change',
  );
  checkRingLimits(config);
  state.config = config;
  for (const id of state.peerIncarnations.keys()) {
    if (config.nodes.includes(id)) continue;
    state.peerIncarnations.delete(id);
    state.ranges.delete(id);
  }
}

/**
 * Counts and drops datagrams that are malformed, come from another cluster or an earlier incarnation, or arrived
 * during a freeze.
 */
function onDatagram(state: RingState, bytes: Uint8Array): void {
  state.counters.datagrams += 1;
  const frame = decodeRingFrame(bytes, state.protocol);
  if (frame === undefined) {
    state.counters.garbage += 1;
    return;
  }
  const { cluster, sender } = frame.header;
  const isKnown = state.config.nodes.includes(sender) && sender !== state.config.self;
  if (cluster !== state.cluster || !isKnown) {
    state.counters.foreign += 1;
    return;
  }
  const place = { ...frame.header, now: state.now, silentSince: silentSince(state) };
  // A restarted node is no longer excluded.
  if (isNewIncarnation(state.peerIncarnations.get(sender), place)) state.excluded.delete(sender);
  const heard = checkRingDatagram(state.peerIncarnations, sender, place);
  if (heard !== 'new') {
    state.counters[heard] += 1;
    return;
  }
  if (state.deafUntil !== undefined && state.now < state.deafUntil) {
    state.counters.stray += 1;
    return;
  }
  handle(state, frame.message, sender);
}

/**
 * Returns a cutoff time: a peer that has been silent since before then can no longer be in a ring with this node.
 * There is no cutoff right after a freeze because nothing could be received during the freeze and the socket buffer is
 * read first.
 */
function silentSince({ config, now, deafUntil }: RingState): Instant {
  if (deafUntil !== undefined && now < deafUntil) return instant(-Infinity);
  return instant(now - config.tokenMs - config.consensusMs);
}

function drain(state: RingState): void {
  for (let count = 0; ; count += 1) {
    const message = state.inbox.shift();
    if (message === undefined) return;
    assert(count < INBOX_MAX, 'loopback message processing terminates');
    handle(state, message, state.config.self);
  }
}

function handle(state: RingState, message: RingMessage, sender: NodeId): void {
  if (state.phase.kind === 'stopped') return;
  switch (message.kind) {
    case 'mcast':
      onMcast(state, message, sender);
      return;
    case 'token':
      if (state.phase.kind === 'operational') onToken(state, state.phase, message);
      else if (state.phase.kind === 'recovery')
        onRecoveryToken(state, state.phase.recovery, message);
      return;
    case 'join':
      onRingJoin(state, message);
      return;
    case 'commit':
      onCommit(state, message);
      return;
    case 'merge':
      onForeignRingMessage(state, sender, message.ringId);
      return;
    case 'hold-cancel':
      onHoldCancel(state, message);
      return;
  }
}

function onMcast(state: RingState, message: McastMessage, sender: NodeId): void {
  const { phase, store } = state;
  const isOurs = sameRing(message.ringId, store.ringId);
  switch (phase.kind) {
    case 'stopped':
    case 'commit':
      return;
    case 'recovery':
      if (sameRing(message.ringId, phase.recovery.store.ringId))
        onRecoveryMcast(state, phase.recovery, message);
      else state.counters.stray += 1;
      return;
    case 'gather':
      if (!isOurs) onForeignRingMessage(state, sender, message.ringId);
      else if (!state.isVoid) storeMessage(store, message);
      return;
    case 'operational':
      if (isOurs) onRingMcast(state, phase, message);
      else onForeignRingMessage(state, sender, message.ringId);
      return;
  }
}

/** Handles a commit token according to the current phase (T1.60). */
function onCommit(state: RingState, commit: CommitToken): void {
  const { phase } = state;
  switch (phase.kind) {
    case 'stopped':
    case 'operational':
      return;
    case 'gather':
      onCommitInGather(state, commit);
      return;
    case 'commit':
      if (sameRing(commit.ringId, phase.ringId) && isWhole(commit, phase.members))
        enterRecovery(state, commit);
      return;
    case 'recovery':
      if (sameRing(commit.ringId, phase.recovery.store.ringId))
        startTokens(state, phase.recovery, commit);
      return;
  }
}

/** Returns true if every member has added its entry and the members are those that this node committed to. */
function isWhole(commit: CommitToken, members: readonly NodeId[]): boolean {
  return (
    commit.info.length === members.length &&
    commit.members.length === members.length &&
    commit.members.every((id, index) => id === members[index])
  );
}
