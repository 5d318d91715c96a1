/**
 * Starts and repeats login attempts, and chooses their cipher suites.
 *
 * BMCs reject an unsupported suite with almost any status, with a privilege error, or by not responding. Every failed
 * attempt therefore moves to the next suite, unless the credentials are wrong. Silence and a lack of resources may be
 * temporary, so such a suite is offered again in turn.
 */
import { assert, type Instant } from '@holdfast/base';
import { readUint32 } from './bytes.ts';
import type { IpmiFault } from './fault.ts';
import { encodeRmcpPlusPacket, IPMI_PAYLOAD_TYPE } from './packet.ts';
import { encodeOpenRequest, RMCP_STATUS } from './rakp.ts';
import {
  deadlineAfter,
  drawRandomBytes,
  endSession,
  type LoginAttempt,
  type PendingHandshake,
  type SessionEffect,
  type SessionPhase,
  type SessionState,
} from './session-state.ts';

/** Number of failed handshake attempts after which the login counts as refused. */
const ATTEMPTS_MAX = 3;
/** Number of times that a message is sent before the login is restarted. */
export const SENT_MAX = 3;
/** One lost datagram must not select a weaker suite. */
const SENT_PER_SUITE = 2;
const REST_MS = 500;

export type Handshake<Kind extends SessionPhase['kind']> = Extract<
  SessionPhase,
  { readonly kind: Kind }
>;

/** Starts the first login attempt. */
export function startLogin(state: SessionState, now: Instant): SessionEffect[] {
  assert(state.phase.kind === 'new', 'a session is opened once');
  const giveUpAt = deadlineAfter(now, state.login.loginMs);
  return attempt(
    state,
    { number: 1, suites: state.login.suites, furthest: 'opening', startedAt: now, giveUpAt },
    now,
  );
}

type Begun = Omit<LoginAttempt, 'suite' | 'consoleId' | 'wasRepeated'>;

function attempt(
  state: SessionState,
  begun: Begun,
  now: Instant,
  unanswered: readonly LoginAttempt[] = [],
): SessionEffect[] {
  const [suite] = begun.suites;
  assert(suite !== undefined, 'an attempt has a suite');
  // Session ID zero means no session.
  const consoleId = readUint32(drawRandomBytes(state, 4), 0) || 1;
  const made: LoginAttempt = { ...begun, suite, consoleId, wasRepeated: false };
  const payload = encodeOpenRequest({
    tag: tagOf(made),
    privilege: 0,
    consoleId,
    algorithms: suite,
  });
  const pending = handshakeMessage(state, IPMI_PAYLOAD_TYPE.openRequest, payload, now);
  state.phase = { kind: 'opening', attempt: made, pending, unanswered };
  return [{ kind: 'send', bytes: pending.bytes }];
}

export function onRefused(
  state: SessionState,
  made: LoginAttempt,
  status: number,
  now: Instant,
): SessionEffect[] {
  switch (status) {
    case RMCP_STATUS.badAuthentication:
    case RMCP_STATUS.badIntegrity:
    case RMCP_STATUS.badConfidentiality:
    case RMCP_STATUS.noSuchSuite:
      return rejectSuite(state, made, now);
    case RMCP_STATUS.noResources:
    case RMCP_STATUS.noResourcesForRole:
      state.phase = { kind: 'resting', attempt: made, until: deadlineAfter(now, REST_MS) };
      return [];
    case RMCP_STATUS.unknownName:
    case RMCP_STATUS.badNameLength:
      return endSession(state, { kind: 'unknown-user' });
    case RMCP_STATUS.roleNotAllowed:
    case RMCP_STATUS.badRole:
      return rejectSuite(state, made, now, { kind: 'not-allowed', what: 'privilege' });
    default:
      return onDisagreement(state, made, status, now);
  }
}

/**
 * Handles a status code that does not conclusively reject the user. After a retransmission, the two sides may simply
 * be out of sync.
 */
function onDisagreement(
  state: SessionState,
  made: LoginAttempt,
  status: number,
  now: Instant,
): SessionEffect[] {
  if (made.wasRepeated && made.number < ATTEMPTS_MAX)
    return attempt(state, { ...made, number: made.number + 1 }, now);
  if (status === RMCP_STATUS.badProof) return endSession(state, { kind: 'wrong-password' });
  return rejectSuite(state, made, now, { kind: 'login-refused', step: made.furthest, status });
}

/** Continues without the attempt's suite, or ends the login if it was the last one. */
export function rejectSuite(
  state: SessionState,
  made: LoginAttempt,
  now: Instant,
  refusal = made.refusal,
): SessionEffect[] {
  const suites = made.suites.slice(1);
  if (suites.length > 0)
    return attempt(state, { ...made, number: made.number + 1, suites, refusal }, now);
  const tried = state.login.suites.map(({ id }) => id);
  return endSession(state, refusal ?? { kind: 'no-suite', tried });
}

/** Restarts the login with the next suite in turn and the same deadline. */
export function retryLogin(state: SessionState, made: LoginAttempt, now: Instant): SessionEffect[] {
  const { phase } = state;
  const suites = [...made.suites.slice(1), made.suite];
  const unanswered = phase.kind === 'opening' ? [...phase.unanswered, made] : [];
  return attempt(state, { ...made, number: made.number + 1, suites }, now, unanswered);
}

/** Returns true if a message that was sent this often without a response should be followed by another suite. */
function isNextSuiteDue(
  { login }: SessionState,
  made: LoginAttempt,
  sent: number,
  now: Instant,
): boolean {
  const isLastChance = made.giveUpAt - now <= login.repeatMs;
  return made.suites.length > 1 && (sent >= SENT_PER_SUITE || (isLastChance && made.number === 1));
}

/** Handles a timer tick during the login: retransmits, starts a new attempt, or gives up. */
export function onHandshakeTick(
  state: SessionState,
  phase: Handshake<'opening' | 'greeting' | 'proving' | 'resting'>,
  now: Instant,
): SessionEffect[] {
  const { attempt: made } = phase;
  if (now >= made.giveUpAt) return endSession(state, silence(state, phase, now));
  if (phase.kind === 'resting') return now >= phase.until ? retryLogin(state, made, now) : [];
  const { pending } = phase;
  if (now < pending.repeatAt) return [];
  const isOver =
    phase.kind === 'opening'
      ? isNextSuiteDue(state, made, pending.sent, now)
      : pending.sent >= SENT_MAX;
  if (isOver) return retryLogin(state, made, now);
  pending.sent += 1;
  pending.repeatAt = deadlineAfter(now, state.login.repeatMs);
  made.wasRepeated = true;
  return [{ kind: 'send', bytes: pending.bytes }];
}

function silence(state: SessionState, phase: SessionPhase, now: Instant): IpmiFault {
  const made = 'attempt' in phase ? phase.attempt : undefined;
  const waitedMs = Math.round(now - (made?.startedAt ?? now));
  if (phase.kind === 'resting') return { kind: 'busy', waitedMs };
  return { kind: 'no-answer', step: made?.furthest ?? 'opening', waitedMs, cause: state.cause };
}

export function handshakeMessage(
  state: SessionState,
  payloadType: number,
  payload: Uint8Array,
  now: Instant,
): PendingHandshake {
  return {
    bytes: encodeRmcpPlusPacket({ payloadType, sessionId: 0, sequence: 0, payload }),
    repeatAt: deadlineAfter(now, state.login.repeatMs),
    sent: 1,
  };
}

/**
 * Returns the attempt's message tag. Each attempt has its own, so that late responses to earlier attempts are
 * ignored.
 */
export function tagOf({ number }: LoginAttempt): number {
  return number & 0xff;
}
