/**
 * The recovery phase, between agreeing on a ring and installing it (T1.62–T1.65). Members from the same old ring
 * exchange any missing messages so that they all deliver the same ones. The new ring then starts.
 */
import type { NodeId } from '@holdfast/base';
import { decodeMcast, encodeMcast } from './codec.ts';
import {
  type CommitToken,
  formatRingId,
  type McastMessage,
  sameRing,
  type Token,
} from './message.ts';
import { setRingTimer, nextRingMember, emitNote, unicastRingMessage } from './outbox.ts';
import { noteExclusion } from './excluded.ts';
import { formingWait } from './send-join.ts';
import { acceptToken, deliverInOrder, forwardToken, deliverMessage } from './operational.ts';
import type { PackedMessage } from './packing.ts';
import { logProtocolVersion, olderMembers } from './version-negotiation.ts';
import { restartFirstPayload } from './queue.ts';
import {
  newTokenRotation,
  newRingMessageStore,
  type RingRecovery,
  type RingState,
} from './state.ts';
import { storeMessage, freeMessages } from './store.ts';
import { FIRST_PROTOCOL_VERSION } from './versions.ts';
import { isNextToken, processToken } from './token-visit.ts';

/** Enters recovery after the commit token has circulated once and holds every member's recovery information. */
export function enterRecovery(state: RingState, commit: CommitToken): void {
  const { config, store } = state;
  const together = commit.members.filter((id, index) => {
    const info = commit.info[index];
    return (
      state.members.includes(id) && info !== undefined && sameRing(info.oldRingId, store.ringId)
    );
  });
  const recovery: RingRecovery = {
    members: commit.members,
    info: commit.info,
    store: newRingMessageStore(commit.ringId),
    rotation: newTokenRotation(),
    together,
    version: commit.version ?? FIRST_PROTOCOL_VERSION,
    queue: toSendAgain(state, commit, together),
    inner: new Map(),
    isFlagMine: false,
    quietVisits: 0,
    installSeq: 0,
    installVisits: 0,
    hasStarted: false,
  };
  state.phase = { kind: 'recovery', recovery };
  setRingTimer(state, 'token', config.tokenMs);
  setRingTimer(state, 'retransmit', formingWait(state));
  state.commitSent = { ...commit, tokenSeq: commit.tokenSeq + 1 };
  unicastRingMessage(state, nextRingMember(commit.members, config.self), state.commitSent);
}

/** Returns the messages to retransmit: all those above the lowest aru, or none if no member is missing any. */
function toSendAgain(state: RingState, commit: CommitToken, together: readonly NodeId[]): number[] {
  const infos = together.flatMap((id) => commit.info[commit.members.indexOf(id)] ?? []);
  if (infos.every(({ hasAll }) => hasAll)) return [];
  const low = Math.min(...infos.map(({ aru }) => aru));
  const { messages, high } = state.store;
  const again: number[] = [];
  for (let seq = low + 1; seq <= high; seq += 1) {
    if (messages.has(seq)) again.push(seq);
  }
  return again;
}

/** Sends the first token of the new ring when the commit token has returned to the representative. */
export function startTokens(state: RingState, recovery: RingRecovery, commit: CommitToken): void {
  if (recovery.hasStarted || recovery.members[0] !== state.config.self) return;
  // A retransmission from the first round must not start the token before all members have seen the second round.
  if (commit.tokenSeq < 2 * recovery.members.length) return;
  recovery.hasStarted = true;
  const token: Token = {
    kind: 'token',
    ringId: recovery.store.ringId,
    tokenSeq: 0,
    seq: 0,
    aru: 0,
    aruOwner: 0,
    requests: [],
    flow: 0,
    backlog: 0,
    isRecovering: recovery.queue.length > 0,
  };
  recovery.isFlagMine = token.isRecovering;
  state.inbox.push(token);
}

/** Handles one token visit during recovery. */
export function onRecoveryToken(state: RingState, recovery: RingRecovery, token: Token): void {
  const { store, rotation } = recovery;
  if (!isNextToken(store, rotation, token)) return;
  acceptToken(state, rotation, token);
  const visited = processToken(state, {
    store,
    rotation,
    token,
    waiting: recovery.queue.length,
    isEncapsulated: true,
    next: () => nextAgain(state, recovery),
  });
  const next: Token = { ...visited, isRecovering: nextFlag(recovery, visited.isRecovering) };
  countQuiet(recovery, next);
  rotation.lastAru = next.aru;
  rotation.lastSeq = next.seq;
  rotation.sent = next;
  if (recovery.installVisits === 2) install(state, recovery);
  if (state.phase.kind === 'operational') forwardToken(state, state.phase);
  else {
    setRingTimer(state, 'retransmit', formingWait(state));
    unicastRingMessage(state, nextRingMember(recovery.members, state.config.self), next);
  }
}

/** Returns the next old message that no other member has retransmitted yet. */
function nextAgain(state: RingState, recovery: RingRecovery): PackedMessage | undefined {
  for (let seq = recovery.queue.shift(); seq !== undefined; seq = recovery.queue.shift()) {
    const message = recovery.inner.has(seq) ? undefined : state.store.messages.get(seq);
    if (message === undefined) continue;
    state.counters.recovered += 1;
    return { payload: encodeMcast(message), isSafe: false };
  }
  return undefined;
}

/**
 * Handles a message of the forming ring. An encapsulated message of this node's old ring is set aside until
 * installation.
 */
export function onRecoveryMcast(
  state: RingState,
  recovery: RingRecovery,
  message: McastMessage,
): void {
  if (!storeMessage(recovery.store, message) || !message.isEncapsulated) return;
  const inner = decodeMcast(message.payload);
  if (inner !== undefined && sameRing(inner.ringId, state.store.ringId))
    recovery.inner.set(inner.seq, inner);
}

function nextFlag(recovery: RingRecovery, flag: boolean): boolean {
  if (recovery.queue.length > 0) {
    if (!flag) recovery.isFlagMine = true;
    return true;
  }
  if (!flag || !recovery.isFlagMine) return flag;
  recovery.isFlagMine = false;
  return false;
}

/**
 * Tracks the condition for installing the ring: two rotations without retransmissions, followed by two rotations in
 * which all members have all messages (T1.63).
 */
function countQuiet(recovery: RingRecovery, token: Token): void {
  recovery.quietVisits = token.isRecovering ? 0 : recovery.quietVisits + 1;
  if (recovery.quietVisits === 2) recovery.installSeq = token.seq;
  const isReady = recovery.quietVisits >= 3 && recovery.installSeq <= token.aru;
  recovery.installVisits = isReady ? recovery.installVisits + 1 : 0;
}

/** Installs the new ring. The steps must run in exactly this order (T1.64). */
function install(state: RingState, recovery: RingRecovery): void {
  const { store: old } = state;
  const { store, members, together, rotation } = recovery;
  for (const inner of recovery.inner.values()) storeMessage(old, inner);
  settle(state, recovery);
  deliverInOrder(state, old);
  if (state.members.length > 0)
    state.out.push({
      kind: 'transitional',
      ringId: store.ringId,
      members: together,
      protocol: recovery.version,
    });
  deliverBeyondGaps(state, together);
  state.assembly.clear();
  restartFirstPayload(state.queue);
  becomeMembers(state, members);
  state.previousRing = old.ringId;
  state.store = store;
  state.phase = { kind: 'operational', rotation, isHolding: false };
  emitNote(state, 'info', 'ring', `ring ${formatRingId(store.ringId)} with ${members.join(', ')}`);
  const before = state.version;
  state.version = recovery.version;
  logProtocolVersion(state, before);
  const older = olderMembers(state);
  state.out.push({
    kind: 'regular',
    ringId: store.ringId,
    members,
    protocol: state.version,
    ...(older.length > 0 && { older }),
  });
  deliverInOrder(state, store);
  // All members have the recovered messages, or the ring would not have been installed.
  freeMessages(store, recovery.installSeq);
  if (members[0] === state.config.self) setRingTimer(state, 'merge', state.config.mergeMs);
}

function becomeMembers(state: RingState, members: readonly NodeId[]): void {
  noteExclusion(state, members);
  state.members = members;
  state.processors = new Set(members);
  state.failed = new Set();
  state.isVoid = false;
  state.commitSent = undefined;
  state.counters.rings += 1;
  state.counters.gathersInVain = 0;
}

/**
 * Ensures that if any continuing member may have delivered a message in the old regular membership, all continuing
 * members deliver it in that membership. The highest such sequence number comes from the commit token and is therefore
 * the same on every member (T1.64).
 */
function settle(state: RingState, { members, info, together }: RingRecovery): void {
  const { store } = state;
  members.forEach((id, index) => {
    const settled = info[index]?.settled ?? 0;
    if (together.includes(id) && settled > store.stable) store.stable = settled;
  });
}

/**
 * Delivers the remaining messages of the old ring in the transitional membership: all messages up to the first gap
 * and, beyond the gap, only those sent by continuing members.
 */
function deliverBeyondGaps(state: RingState, together: readonly NodeId[]): void {
  const { store } = state;
  for (let seq = store.delivered + 1; seq <= store.high; seq += 1) {
    const message = store.messages.get(seq);
    if (message === undefined) continue;
    if (seq <= store.aru || together.includes(message.originator)) deliverMessage(state, message);
  }
  store.delivered = store.high;
}
