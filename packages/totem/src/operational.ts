/** The operational phase: token handling, message sequencing and ordered delivery (T1.10, T1.20–T1.38). */
import { instantAfter, earliestInstant, milliseconds } from '@holdfast/base';
import { enterGather } from './gather.ts';
import { formingWait, sendLeave } from './send-join.ts';
import { type HoldCancel, type McastMessage, sameRing, type Token } from './message.ts';
import {
  setRingTimer,
  nextRingMember,
  emitNote,
  unicastRingMessage,
  unicastBefore,
} from './outbox.ts';
import { countRotation } from './counters.ts';
import {
  messagesWaiting,
  DEFAULT_MESSAGE_ROOM,
  packNextMessage,
  unpackMessage,
} from './packing.ts';
import { isSendQueueEmpty } from './queue.ts';
import type { RingPhase, RingState, TokenRotation, RingMessageStore } from './state.ts';
import { storeMessage, freeMessages } from './store.ts';
import { isNextToken, maxMessagesPerVisit, processToken } from './token-visit.ts';

type Operational = RingPhase & { kind: 'operational' };

/**
 * Number of idle token visits after a safe message before the representative holds the token.
 *
 * After three visits, every member has seen on two visits that all members have all messages, and has delivered those
 * messages. Without a safe message, one visit is enough because all members then have all messages. The token is then
 * already being held when the next message is submitted.
 */
const IDLE_VISITS = 3;
/**
 * Maximum number of messages that the representative of an idle ring sends while holding the token, and the time from
 * the first such message until the token is released. Other members can request retransmissions only after the
 * release.
 */
const KEEPING_MESSAGES_MAX = 4;
const KEEPING_MS = milliseconds(5);
/**
 * If a member sends at least this fraction of its per-visit limit, it forwards the token ahead of half of its
 * messages, so that the next member can start work while the remaining messages are still being sent (Babay, Amir:
 * Fast total ordering for modern data centers, 2016). Missing messages are not requested until the token's next visit.
 */
const OVERTAKES_FROM = 1 / 3;
/**
 * Number of rotations for which a member may lack the same message before that member is considered unable to receive.
 */
const FAIL_RECV_CONST = 2500;

/** Handles a multicast message of the installed ring. */
export function onRingMcast(state: RingState, phase: Operational, message: McastMessage): void {
  if (!storeMessage(state.store, message)) {
    state.counters.duplicates += 1;
    return;
  }
  phase.rotation.idleVisits = 0;
  deliverInOrder(state, state.store);
}

/**
 * Delivers messages in order up to the first gap. A safe message is delivered only after all members have it (T1.35).
 */
export function deliverInOrder(state: RingState, store: RingMessageStore): void {
  while (store.delivered < store.aru) {
    const message = store.messages.get(store.delivered + 1);
    if (message?.isSafe === true && message.seq > store.stable) return;
    store.delivered += 1;
    if (message !== undefined) deliverMessage(state, message);
  }
}

export function deliverMessage(state: RingState, message: McastMessage): void {
  if (message.isEncapsulated) return;
  const { counters, out } = state;
  const { originator: from, seq } = message;
  counters.messagesReceived += 1;
  unpackMessage(state.assembly, from, message.payload, (payload) => {
    counters.payloadsDelivered += 1;
    counters.bytesDelivered += payload.length;
    out.push({ kind: 'delivered', from, payload, seq });
  });
}

/** Handles one token visit in the operational phase. */
export function onToken(state: RingState, phase: Operational, token: Token): void {
  const { rotation } = phase;
  const { store, counters, config } = state;
  if (!isNextToken(store, rotation, token)) {
    counters.stray += 1;
    return;
  }
  if (rotation.lastVisitAt !== undefined) countRotation(counters, state.now - rotation.lastVisitAt);
  rotation.lastVisitAt = state.now;
  acceptToken(state, rotation, token);
  const next = visitWithQueue(state, rotation, token);
  store.stable = Math.max(store.stable, Math.min(next.aru, rotation.lastAru));
  deliverInOrder(state, store);
  freeMessages(store, store.stable);
  const hasMoved =
    next.seq !== rotation.lastSeq || next.aru !== next.seq || next.requests.length > 0;
  rotation.idleVisits = hasMoved || !isSendQueueEmpty(state.queue) ? 0 : rotation.idleVisits + 1;
  if (isLeftBehind(state, rotation, next)) return;
  // The token will not be held if this member added messages, because the representative will see the new messages and
  // forward the token.
  rotation.mayBeHeld = next.seq === token.seq;
  rotation.lastAru = next.aru;
  rotation.lastSeq = next.seq;
  rotation.sent = next;
  if (state.members[0] === config.self && isIdle(state, rotation)) {
    counters.holds += 1;
    phase.isHolding = true;
    state.timers.retransmit = undefined;
    setRingTimer(state, 'hold', config.holdMs);
    return;
  }
  forwardToken(state, phase);
}

/** Returns true if no member needs the token. See `IDLE_VISITS`. */
function isIdle({ config, store }: RingState, rotation: TokenRotation): boolean {
  const isSettled = rotation.idleVisits >= (config.idleVisitsMax ?? IDLE_VISITS);
  if (isSettled) rotation.settledSeq = rotation.lastSeq;
  return isSettled || (rotation.idleVisits > 0 && store.lastSafe <= rotation.settledSeq);
}

export function acceptToken(state: RingState, rotation: TokenRotation, token: Token): void {
  rotation.lastTokenSeq = token.tokenSeq;
  state.counters.rotations += 1;
  setRingTimer(state, 'token', state.config.tokenMs);
}

function visitWithQueue(state: RingState, rotation: TokenRotation, token: Token): Token {
  const room = state.config.messageBytes ?? DEFAULT_MESSAGE_ROOM;
  return processToken(state, {
    store: state.store,
    rotation,
    token,
    waiting: messagesWaiting(state.queue, room),
    isEncapsulated: false,
    next: () => packNextMessage(state.queue, room, state.slab),
  });
}

/** Forwards the token to the next member. */
export function forwardToken(state: RingState, phase: Operational): void {
  const { sent } = phase.rotation;
  phase.isHolding = false;
  state.timers.hold = undefined;
  if (sent === undefined) return;
  // During the first rotation, some members are still forming the ring.
  const isFirst = phase.rotation.lastVisitAt === undefined;
  setRingTimer(state, 'retransmit', isFirst ? formingWait(state) : state.config.tokenRetransmitMs);
  const { sentLastVisit } = phase.rotation;
  const isMuch = sentLastVisit >= maxMessagesPerVisit(state) * OVERTAKES_FROM;
  const behind = isMuch ? Math.floor(sentLastVisit / 2) : 0;
  unicastBefore(state, nextRingMember(state.members, state.config.self), sent, behind);
}

/**
 * Detects a member that cannot receive messages, as shown by an aru that never advances (T1.28). That member normally
 * leaves on its own. If it does not, the others exclude it after twice as many rotations. Returns true if the current
 * ring ends as a result.
 */
function isLeftBehind(state: RingState, rotation: TokenRotation, token: Token): boolean {
  const isStuck = token.aru === rotation.lastAru && token.aru < token.seq && token.aruOwner !== 0;
  rotation.stuckVisits = isStuck ? rotation.stuckVisits + 1 : 0;
  const { self, failRecvConst = FAIL_RECV_CONST } = state.config;
  if (token.aruOwner === self) {
    if (rotation.stuckVisits <= failRecvConst) return false;
    const text = `this node has failed to receive messages for ${rotation.stuckVisits} token rotations and is leaving the ring`;
    state.counters.failedToReceive += 1;
    emitNote(state, 'error', 'failed-to-receive', text);
    sendLeave(state);
    state.processors = new Set([self]);
    state.failed = new Set();
    enterGather(state, 'this node failed to receive');
    return true;
  }
  const stuck = state.members.find((id) => id === token.aruOwner);
  if (stuck === undefined || rotation.stuckVisits <= 2 * failRecvConst) return false;
  emitNote(
    state,
    'error',
    'failed-to-receive',
    `node ${stuck} is not receiving messages and is being excluded from the ring`,
  );
  state.failed.add(stuck);
  enterGather(state, `node ${stuck} failed to receive`);
  return true;
}

/**
 * Handles a new payload on an idle ring. Sends the payload if this node holds the token, and otherwise requests the
 * token (T1.38).
 */
export function wakeIdleRing(state: RingState): void {
  const { phase, members, store, config } = state;
  if (phase.kind !== 'operational') return;
  if (phase.isHolding) {
    sendHolding(state, phase.rotation);
    if (!keepHolding(state, phase.rotation)) forwardToken(state, phase);
    return;
  }
  const { mayBeHeld } = phase.rotation;
  const [representative] = members;
  phase.rotation.idleVisits = 0;
  phase.rotation.mayBeHeld = false;
  if (!mayBeHeld || representative === undefined || representative === config.self) return;
  const message: HoldCancel = {
    kind: 'hold-cancel',
    sender: config.self,
    ringId: store.ringId,
  };
  unicastRingMessage(state, representative, message);
}

export function onHoldCancel(state: RingState, message: HoldCancel): void {
  const { phase } = state;
  if (phase.kind !== 'operational' || !sameRing(message.ringId, state.store.ringId)) return;
  phase.rotation.idleVisits = 0;
  if (!phase.isHolding) return;
  state.counters.holdsCancelled += 1;
  sendHolding(state, phase.rotation);
  forwardToken(state, phase);
}

/** Lets the representative process its held token again, so that queued payloads are sent immediately. */
function sendHolding(state: RingState, rotation: TokenRotation): void {
  const held = rotation.sent;
  if (held === undefined || isSendQueueEmpty(state.queue)) return;
  const sentBefore = rotation.sentLastVisit;
  rotation.sentLastVisit = 0;
  const next = visitWithQueue(state, rotation, held);
  // No other member has seen the held token, so the hop counter is unchanged and processing the token again counts as
  // part of the same visit.
  rotation.sentLastVisit += sentBefore;
  rotation.sent = { ...next, tokenSeq: held.tokenSeq };
  rotation.idleVisits = 0;
  rotation.lastSeq = next.seq;
  deliverInOrder(state, state.store);
}

/**
 * Returns true if the representative can keep holding the token. This allows a few messages that need no
 * acknowledgment to be sent as one datagram each, without a token rotation.
 */
function keepHolding(state: RingState, rotation: TokenRotation): boolean {
  const { timers, store, now } = state;
  const unconfirmed = rotation.lastSeq - rotation.lastAru;
  const isSafeWaiting = store.lastSafe > rotation.settledSeq;
  if (unconfirmed >= KEEPING_MESSAGES_MAX || isSafeWaiting || !isSendQueueEmpty(state.queue))
    return false;
  timers.hold = earliestInstant(timers.hold, instantAfter(now, KEEPING_MS));
  return true;
}
