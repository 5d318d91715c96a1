/**
 * The processing common to every token visit, in both operational and recovering rings (T1.22–T1.33): retransmit
 * requested messages, send new ones, request missing ones, and update the aru.
 */
import { RETRANSMIT_REQUESTS_MAX } from './codec.ts';
import { type McastMessage, sameRing, type Token } from './message.ts';
import { broadcastRingMessage, broadcastPacked } from './outbox.ts';
import type { RingState, TokenRotation, RingMessageStore } from './state.ts';
import type { PackedMessage } from './packing.ts';
import { storeMessage, STORE_WINDOW } from './store.ts';

/**
 * Maximum number of messages per rotation for all members together. Corosync's default of 50 was chosen for slower
 * hosts.
 */
const WINDOW_SIZE = 128;
/** Maximum number of messages that one member may send per visit. */
const MESSAGES_MAX = 48;
/**
 * Maximum number of messages by which the ring may run ahead of its slowest member, so that the messages needed for
 * recovery always fit in the store.
 */
const AHEAD_MAX = 1024;

type Visit = {
  readonly store: RingMessageStore;
  readonly rotation: TokenRotation;
  readonly token: Token;
  /** Approximate number of messages queued on this member. */
  readonly waiting: number;
  readonly isEncapsulated: boolean;
  /** Returns the next payload to send, or undefined if there is none. */
  readonly next: () => PackedMessage | undefined;
};

/** Returns true if the token belongs to this ring and is newer than the previous one (T1.10, step 5). */
export function isNextToken(
  store: RingMessageStore,
  rotation: TokenRotation,
  token: Token,
): boolean {
  return (
    sameRing(token.ringId, store.ringId) &&
    token.tokenSeq > rotation.lastTokenSeq &&
    token.seq <= store.freed + STORE_WINDOW
  );
}

/** Processes a token visit and returns the token to forward. */
export function processToken(state: RingState, now: Visit): Token {
  const { store, rotation, token } = now;
  const allowed = allowance(state, now);
  const { open, count: again } = sendAgain(state, store, token, allowed);
  const fresh = sendNew(state, now, allowed - again);
  if (fresh < now.waiting && again + fresh >= allowed) state.counters.throttled += 1;
  const seq = token.seq + fresh;
  store.high = Math.max(store.high, seq);
  state.counters.messagesSent += fresh;
  const flow = Math.max(0, token.flow + again + fresh - rotation.sentLastVisit);
  const backlog = Math.max(0, token.backlog + now.waiting - rotation.waitingLastVisit);
  rotation.sentLastVisit = again + fresh;
  rotation.waitingLastVisit = now.waiting;
  return {
    ...token,
    tokenSeq: token.tokenSeq + 1,
    seq,
    flow: Math.min(flow, 0xffff),
    backlog: Math.min(backlog, 0xffff_ffff),
    requests: askFor(state, now, open),
    ...lowered(state, store, token, seq),
  };
}

export function maxMessagesPerVisit({ config }: RingState): number {
  return config.maxMessages ?? MESSAGES_MAX;
}

/**
 * Returns the number of messages that may be sent during this visit: the remaining window, shared in proportion to
 * each member's backlog (T1.30).
 */
function allowance(state: RingState, { store, rotation, token, waiting }: Visit): number {
  const window = state.config.windowSize ?? WINDOW_SIZE;
  const allowed = Math.max(0, Math.min(maxMessagesPerVisit(state), window - token.flow));
  if (token.seq - token.aru > AHEAD_MAX) return 0;
  if (token.seq > store.freed + STORE_WINDOW - allowed - window) return 0;
  const mine = rotation.waitingLastVisit;
  const all = token.backlog + waiting - mine;
  const share = all > 0 ? Math.floor((window * mine) / all) : 0;
  return share > 0 ? Math.min(allowed, share) : allowed;
}

function sendAgain(
  state: RingState,
  store: RingMessageStore,
  token: Token,
  allowed: number,
): { readonly open: readonly number[]; readonly count: number } {
  const open: number[] = [];
  let count = 0;
  for (const seq of token.requests) {
    if (seq <= token.aru || seq > token.seq) continue;
    const message = store.messages.get(seq);
    if (message === undefined || count >= allowed) {
      open.push(seq);
      continue;
    }
    count += 1;
    broadcastRingMessage(state, message, false);
  }
  state.counters.retransmitted += count;
  return { open, count };
}

function sendNew(state: RingState, now: Visit, allowed: number): number {
  let sent = 0;
  while (sent < allowed) {
    const packed = now.next();
    if (packed === undefined) break;
    sent += 1;
    const message: McastMessage = {
      kind: 'mcast',
      ringId: now.store.ringId,
      seq: now.token.seq + sent,
      originator: state.config.self,
      isEncapsulated: now.isEncapsulated,
      isSafe: packed.isSafe,
      payload: packed.payload,
    };
    storeMessage(now.store, message);
    if (packed.frame === undefined) broadcastRingMessage(state, message, false);
    else broadcastPacked(state, message, packed.frame);
  }
  return sent;
}

/**
 * Requests the messages that were already missing at the previous visit. A message may arrive later than the token,
 * but not by a full rotation (T1.24 with a count of one).
 */
function askFor(state: RingState, now: Visit, open: readonly number[]): readonly number[] {
  const { store, rotation } = now;
  if (open.length === 0 && store.aru >= rotation.lastSeq) return open;
  const { counters } = state;
  const requests = new Set(open);
  for (let seq = store.aru + 1; seq <= rotation.lastSeq; seq += 1) {
    if (requests.size >= RETRANSMIT_REQUESTS_MAX) break;
    if (!store.messages.has(seq)) requests.add(seq);
  }
  counters.requested += requests.size - open.length;
  if (requests.size > counters.requestsMax) counters.requestsMax = requests.size;
  return [...requests].sort((a, b) => a - b);
}

/** Returns the lowest aru among the members and the node that reported it (T1.26). */
function lowered(
  state: RingState,
  store: RingMessageStore,
  token: Token,
  seq: number,
): Pick<Token, 'aru' | 'aruOwner'> {
  const { self } = state.config;
  const mine = store.aru;
  if (mine < token.aru || token.aruOwner === self || token.aruOwner === 0)
    return { aru: mine, aruOwner: mine === seq ? 0 : self };
  return { aru: token.aru, aruOwner: token.aruOwner };
}
