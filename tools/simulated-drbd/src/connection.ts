/** Establishes the connection to the peer, monitors it, and handles its loss. */
import { isDiskBlocking } from './backing.ts';
import { finishRead } from './device.ts';
import { callFencePeer, needsFencing } from './fencing.ts';
import { compareReports, divergeFromPeer, randomIdentifier } from './generations.ts';
import { becomeResyncTarget, finishAsUpToDate, startResyncAsSource } from './resync.ts';
import {
  allBlocks,
  becomeStandAlone,
  type DrbdState,
  hasTwoPrimaries,
  log,
  metadataOf,
  sendPacket,
  type Session,
  setDisk,
  setPeerDisk,
  type Step,
  unionOfBlocks,
  updateMetadata,
} from './state.ts';
import type { Report } from './types.ts';

const HELLO_INTERVAL_MS = 200;
/** DRBD's `ping-int`: the idle time after which the peer is pinged. This is the lowest value that DRBD accepts. */
export const PING_INTERVAL_MS = 1000;
/** DRBD's `timeout`: the time after which the peer is pinged if it has not confirmed a write. */
export const WRITE_TIMEOUT_MS = 500;
/** DRBD's `ping-timeout`. */
export const PING_TIMEOUT_MS = 500;
/** DRBD's default `ko-count` times its default `timeout`. */
const UNCONFIRMED_WRITE_MS_MAX = 42_000;

export function startConnecting({ state, now }: Step): void {
  state.connection = 'WFConnection';
  state.nonce = randomIdentifier(state.random);
  state.nextHelloAt = now;
}

/** Responds to a hello. A hello that repeats this node's nonce proves that the link works in both directions. */
export function onHello(step: Step, from: string, to: string): void {
  const { state, now } = step;
  if (state.connection !== 'WFConnection' || isDiskBlocking(state)) return;
  step.effects.push({ kind: 'send', message: { kind: 'hello', from: state.nonce, to: from } });
  if (to !== state.nonce) return;
  const counters = { sent: 0, received: 0 };
  state.session = { peerNonce: from, ...counters, lastReceivedAt: now, pingDeadline: undefined };
  sendReport(step);
}

export function sendReport(step: Step): void {
  const { state } = step;
  // Writes and commands wait in this state, so both nodes base their decision on the same two reports.
  state.connection = 'WFReportParams';
  state.fenceCall = undefined;
  // The report may cause the peer to become up to date, even if this node never receives a response.
  updateMetadata(state, { isPeerOutdated: false });
  sendPacket(step, { kind: 'report', report: ownReport(state) });
}

function ownReport(state: DrbdState): Report {
  const { current, base, history, isCrashedPrimary, marked } = metadataOf(state);
  const { role, disk, discardsData, allowsTwoPrimaries, hasLostSecondPrimary } = state;
  const name = state.config.local.name;
  const required = role === 'Primary' ? state.lostGeneration : undefined;
  return {
    name,
    required,
    role,
    disk,
    discardsData,
    allowsTwoPrimaries,
    hasLostSecondPrimary,
    current,
    base,
    history,
    isCrashedPrimary,
    marked,
  };
}

export function onReport(step: Step, peer: Report): void {
  const { state } = step;
  // A peer that has attached its disk reports again.
  if (state.connection !== 'WFReportParams') sendReport(step);
  const own = ownReport(state);
  const comparison = compareReports(own, peer);
  state.discardsData = false;
  state.hasDiverged = 'hasDiverged' in comparison;
  if (comparison.kind === 'refused') {
    log(step, `dropping the connection: ${comparison.reason}`);
    dropConnection(step, peer, comparison.unaware === own.name && peer.hasLostSecondPrimary);
    return;
  }
  state.peerRole = peer.role;
  state.hasLostSecondPrimary = false;
  state.isSuspended = false;
  if (comparison.kind === 'diskless') {
    connectDiskless(state, peer);
    return;
  }
  if (comparison.kind === 'equal') {
    state.connection = 'Connected';
    if (own.disk === 'Inconsistent') setPeerDisk(state, peer.disk);
    else finishAsUpToDate(step);
    return;
  }
  const blocks = comparison.isFull ? allBlocks(state) : unionOfBlocks(own.marked, peer.marked);
  if (own.current === peer.current) updateMetadata(state, { isCurrentShared: true });
  if (comparison.source === own.name) startResyncAsSource(step, blocks, peer.current);
  else {
    updateMetadata(state, { marked: blocks });
    becomeResyncTarget(step);
  }
}

function dropConnection(step: Step, peer: Report, isUnaware: boolean): void {
  endSession(step, isUnaware ? 'DUnknown' : step.state.peerDisk);
  if (peer.required === undefined && !isUnaware) becomeStandAlone(step.state);
  else startConnecting(step);
}

/** No generations can be compared. The model of DRBD 8.4 assumes the worst: any intact disk then counts as current. */
function connectDiskless(state: DrbdState, peer: Report): void {
  const isUpgraded = (disk: Report['disk']): boolean =>
    state.config.version !== 9 && (disk === 'Consistent' || disk === 'Outdated');
  state.connection = 'Connected';
  if (isUpgraded(state.disk)) setDisk(state, 'UpToDate');
  setPeerDisk(state, isUpgraded(peer.disk) ? 'UpToDate' : peer.disk);
}

/** Drops a peer that responds to pings, but does not complete a write. */
export function onPong(step: Step): void {
  const oldest = step.state.writes.find(({ phase }) => phase === 'sent');
  if (oldest !== undefined && step.now - oldest.sendAt > UNCONFIRMED_WRITE_MS_MAX)
    loseConnection(step, 'the peer did not complete a write');
}

/** Handles a connection that has failed, or that the peer has closed, and waits for a new one. */
export function loseConnection(step: Step, reason: string, isPeerOutdated = false): void {
  const { state } = step;
  log(step, `lost the connection: ${reason}`);
  const isPeerInconsistent = state.peerDisk === 'Inconsistent' && metadataOf(state).isPeerOutdated;
  const known = isPeerOutdated ? 'Outdated' : 'DUnknown';
  endSession(step, isPeerInconsistent ? 'Inconsistent' : known);
  startConnecting(step);
}

function endSession(step: Step, peerDisk: DrbdState['peerDisk']): void {
  const { state } = step;
  state.session = undefined;
  state.hasLostSecondPrimary ||= hasTwoPrimaries(state);
  state.peerRole = 'Unknown';
  setPeerDisk(state, peerDisk);
  // A write that the peer has not confirmed is repeated, either alone or on the next connection.
  for (const write of state.writes) write.phase = 'queued';
  for (const id of state.remoteReads) finishRead(step, id, undefined);
  continueAlone(step);
}

/** A primary without current data does not fence its peer. Its requests fail instead. */
export function continueAlone(step: Step): void {
  const { state } = step;
  if (state.role !== 'Primary' || state.disk !== 'UpToDate') return;
  state.isSuspended = needsFencing(state);
  if (state.isSuspended) callFencePeer(step);
  else divergeFromPeer(state);
}

/** Starts the ping timeout, unless it is already running. */
export function pingPeer(step: Step): void {
  const { session } = step.state;
  if (session === undefined || session.pingDeadline !== undefined) return;
  session.pingDeadline = step.now + PING_TIMEOUT_MS;
  sendPacket(step, { kind: 'ping' });
}

function sessionDeadline(state: DrbdState, { pingDeadline, lastReceivedAt }: Session): number {
  const isWaiting = state.writes.some(({ phase }) => phase === 'sent');
  return pingDeadline ?? lastReceivedAt + (isWaiting ? WRITE_TIMEOUT_MS : PING_INTERVAL_MS);
}

export function connectionDeadline(state: DrbdState): number | undefined {
  if (state.session !== undefined) return sessionDeadline(state, state.session);
  return state.connection === 'WFConnection' ? state.nextHelloAt : undefined;
}

export function checkConnection(step: Step): void {
  const { state, now } = step;
  if (now < (connectionDeadline(state) ?? Infinity)) return;
  if (state.session === undefined) {
    state.nextHelloAt = now + HELLO_INTERVAL_MS;
    step.effects.push({ kind: 'send', message: { kind: 'hello', from: state.nonce, to: '' } });
  } else if (state.session.pingDeadline === undefined) pingPeer(step);
  else loseConnection(step, 'the peer did not respond to a ping');
}
