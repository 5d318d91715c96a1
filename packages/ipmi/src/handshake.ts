/** The session handshake: Open Session, RAKP messages 1 to 4, and the privilege request. */
import { assert, type Instant } from '@holdfast/base';
import { ipmiBytes, padBytes, readUint32, encodeUtf8 } from './bytes.ts';
import { isEqualConstantTime } from './crypto.ts';
import type { IpmiFault, LoginStep } from './fault.ts';
import {
  rakp3Proof,
  type RakpExchange,
  rakp2Proof,
  IPMI_SECRET_BYTES,
  ipmiSessionKeys,
  rakp4Proof,
  ipmiUserKey,
} from './keys.ts';
import { beginCommand, sendCommand } from './session-command.ts';
import { PRIVILEGE_LEVEL } from './login.ts';
import { IPMI_COMMAND } from './message.ts';
import { encodeRmcpPlusPacket, IPMI_PAYLOAD_TYPE, type RmcpPlusPacket } from './packet.ts';
import * as rakp from './rakp.ts';
import { RMCP_STATUS } from './rakp.ts';
import {
  type LoginAttempt,
  drawRandomBytes,
  deadlineAfter,
  endSession,
  type OpenSession,
  type PendingHandshake,
  type SessionPhase,
  type SessionEffect,
  type SessionState,
} from './session-state.ts';
import { makeIpmiSequenceWindow } from './window.ts';

/** Role flag that makes the BMC look up the user by name only. */
const NAME_ONLY = 0x10;
/** Number of failed handshake attempts after which the login counts as refused. */
const ATTEMPTS_MAX = 3;
/** Number of times that a message is sent before the login is restarted. */
const SENT_MAX = 3;
const REST_MS = 500;

type Handshake<Kind extends SessionPhase['kind']> = Extract<SessionPhase, { readonly kind: Kind }>;

/** Starts the first login attempt. */
export function startLogin(state: SessionState, now: Instant): SessionEffect[] {
  assert(state.phase.kind === 'new', 'a session is opened once');
  const giveUpAt = deadlineAfter(now, state.login.loginMs);
  return attempt(state, { number: 1, suiteIndex: 0, startedAt: now, giveUpAt }, now);
}

type Begun = Pick<LoginAttempt, 'number' | 'suiteIndex' | 'startedAt' | 'giveUpAt'> & {
  readonly furthest?: LoginStep;
};

function attempt(state: SessionState, begun: Begun, now: Instant): SessionEffect[] {
  const suite = state.login.suites[begun.suiteIndex];
  assert(suite !== undefined, 'an attempt has a suite');
  // Session ID zero means no session.
  const consoleId = readUint32(drawRandomBytes(state, 4), 0) || 1;
  const { furthest = 'opening' } = begun;
  const made: LoginAttempt = { ...begun, suite, consoleId, furthest, wasRepeated: false };
  const payload = rakp.encodeOpenRequest({
    tag: tagOf(made),
    privilege: 0,
    consoleId,
    algorithms: suite,
  });
  const pending = handshakeMessage(state, IPMI_PAYLOAD_TYPE.openRequest, payload, now);
  state.phase = { kind: 'opening', attempt: made, pending };
  return [{ kind: 'send', bytes: pending.bytes }];
}

export function onHandshake(
  state: SessionState,
  packet: RmcpPlusPacket,
  now: Instant,
): SessionEffect[] {
  const { phase } = state;
  if (packet.sessionId !== 0) return [];
  if (phase.kind === 'opening' && packet.payloadType === IPMI_PAYLOAD_TYPE.openResponse)
    return onOpenResponse(state, phase, packet.payload, now);
  if (phase.kind === 'greeting' && packet.payloadType === IPMI_PAYLOAD_TYPE.rakp2)
    return onRakp2(state, phase, packet.payload, now);
  if (phase.kind === 'proving' && packet.payloadType === IPMI_PAYLOAD_TYPE.rakp4)
    return onRakp4(state, phase, packet.payload, now);
  return [];
}

function onOpenResponse(
  state: SessionState,
  { attempt: made }: Handshake<'opening'>,
  payload: Uint8Array,
  now: Instant,
): SessionEffect[] {
  const answered = rakp.decodeOpenResponse(payload);
  if (answered?.kind === 'refused')
    return answered.tag === tagOf(made) ? onRefused(state, made, answered.status, now) : [];
  if (answered === undefined || !isMine(made, answered.answer)) return [];
  const { algorithms, managedId } = answered.answer;
  const { suite } = made;
  const isAsAsked =
    algorithms.authentication === suite.authentication &&
    algorithms.integrity === suite.integrity &&
    algorithms.confidentiality === suite.confidentiality;
  // Some BMCs respond with the only suite that they support, regardless of the request.
  if (!isAsAsked) return nextSuite(state, made, now);
  made.furthest = furthestOf(made.furthest, 'name');
  const consoleRandom = drawRandomBytes(state, rakp.RANDOM_BYTES);
  const one = rakp.encodeRakp1({
    tag: tagOf(made),
    managedId,
    consoleRandom,
    role: roleOf(state),
    username: encodeUtf8(state.login.username),
  });
  const pending = handshakeMessage(state, IPMI_PAYLOAD_TYPE.rakp1, one, now);
  state.phase = { kind: 'greeting', attempt: made, managedId, consoleRandom, pending };
  return [{ kind: 'send', bytes: pending.bytes }];
}

function onRakp2(
  state: SessionState,
  { attempt: made, managedId, consoleRandom }: Handshake<'greeting'>,
  payload: Uint8Array,
  now: Instant,
): SessionEffect[] {
  const answered = rakp.decodeRakp2(payload);
  if (answered?.kind === 'refused')
    return answered.tag === tagOf(made) ? onRefused(state, made, answered.status, now) : [];
  if (answered === undefined || !isMine(made, answered.answer)) return [];
  const { managedRandom, guid, code } = answered.answer;
  const { login } = state;
  const exchange: RakpExchange = {
    suite: made.suite,
    consoleId: made.consoleId,
    managedId,
    consoleRandom,
    managedRandom,
    guid,
    role: roleOf(state),
    username: encodeUtf8(login.username),
  };
  const user = ipmiUserKey(login.password);
  // Send nothing more: the BMC would count an authentication code made with a wrong password as a failed login.
  if (!isEqualConstantTime(rakp2Proof(exchange, user), code))
    return endSession(state, { kind: 'wrong-password' });
  made.furthest = furthestOf(made.furthest, 'proof');
  const keys = ipmiSessionKeys(
    exchange,
    login.kg === undefined ? user : padBytes(login.kg, IPMI_SECRET_BYTES),
  );
  const three = rakp.encodeRakp3({
    tag: tagOf(made),
    status: RMCP_STATUS.done,
    managedId,
    code: rakp3Proof(exchange, user),
  });
  const pending = handshakeMessage(state, IPMI_PAYLOAD_TYPE.rakp3, three, now);
  state.phase = { kind: 'proving', attempt: made, exchange, keys, pending };
  return [{ kind: 'send', bytes: pending.bytes }];
}

function onRakp4(
  state: SessionState,
  { attempt: made, exchange, keys }: Handshake<'proving'>,
  payload: Uint8Array,
  now: Instant,
): SessionEffect[] {
  const answered = rakp.decodeRakp4(payload);
  if (answered?.kind === 'refused')
    return answered.tag === tagOf(made) ? onRefused(state, made, answered.status, now) : [];
  if (answered === undefined || !isMine(made, answered.answer)) return [];
  if (!isEqualConstantTime(rakp4Proof(exchange, keys), answered.answer.code))
    return endSession(state, { kind: 'wrong-kg', isSet: state.login.kg !== undefined });
  const link: OpenSession = {
    protection: { suite: made.suite, keys },
    consoleId: exchange.consoleId,
    managedId: exchange.managedId,
    sent: 0,
    asked: 0,
    received: makeIpmiSequenceWindow(),
  };
  made.furthest = 'privilege';
  return raise(state, made, link, now);
}

/** Requests a higher privilege if needed, because a session starts at user level. */
function raise(
  state: SessionState,
  made: LoginAttempt,
  link: OpenSession,
  now: Instant,
): SessionEffect[] {
  const level = PRIVILEGE_LEVEL[state.login.privilege];
  if (level <= PRIVILEGE_LEVEL.user) {
    state.phase = { kind: 'ready', link, current: undefined };
    return [{ kind: 'opened', suite: made.suite.id }];
  }
  const ask = {
    number: 0,
    isRepeatable: true,
    command: { ...IPMI_COMMAND.setPrivilege, data: ipmiBytes(level) },
  };
  const giveUpMs = made.giveUpAt - now;
  const current = beginCommand(link, ask, now, { repeatMs: state.login.repeatMs, giveUpMs });
  state.phase = { kind: 'raising', attempt: made, link, current };
  return [sendCommand(state, link, current)];
}

function onRefused(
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
      return nextSuite(state, made, now);
    case RMCP_STATUS.noResources:
    case RMCP_STATUS.noResourcesForRole:
      state.phase = { kind: 'resting', attempt: made, until: deadlineAfter(now, REST_MS) };
      return [];
    case RMCP_STATUS.unknownName:
    case RMCP_STATUS.badNameLength:
      return endSession(state, { kind: 'unknown-user' });
    case RMCP_STATUS.roleNotAllowed:
    case RMCP_STATUS.badRole:
      return endSession(state, { kind: 'not-allowed', what: 'privilege' });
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
  if (made.wasRepeated && made.number < ATTEMPTS_MAX) return retryLogin(state, made, now);
  if (status === RMCP_STATUS.badProof) return endSession(state, { kind: 'wrong-password' });
  return endSession(state, { kind: 'login-refused', step: made.furthest, status });
}

function nextSuite(state: SessionState, made: LoginAttempt, now: Instant): SessionEffect[] {
  const suiteIndex = made.suiteIndex + 1;
  if (suiteIndex < state.login.suites.length)
    return attempt(state, { ...made, number: made.number + 1, suiteIndex }, now);
  return endSession(state, { kind: 'no-suite', tried: state.login.suites.map(({ id }) => id) });
}

/** Restarts the login with the same deadline. */
function retryLogin(state: SessionState, made: LoginAttempt, now: Instant): SessionEffect[] {
  return attempt(state, { ...made, number: made.number + 1 }, now);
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
  if (phase.kind !== 'opening' && pending.sent >= SENT_MAX) return retryLogin(state, made, now);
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

function handshakeMessage(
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

function isMine(made: LoginAttempt, answer: rakp.RakpAnswerHeader): boolean {
  return answer.tag === tagOf(made) && answer.consoleId === made.consoleId;
}

/**
 * Returns the attempt's message tag. Each attempt has its own, so that late responses to earlier attempts are
 * ignored.
 */
function tagOf({ number }: LoginAttempt): number {
  return number & 0xff;
}

function roleOf({ login }: SessionState): number {
  return PRIVILEGE_LEVEL[login.privilege] | (login.lookup === 'name' ? NAME_ONLY : 0);
}

const STEPS: readonly LoginStep[] = ['opening', 'name', 'proof', 'privilege', 'command'];

function furthestOf(one: LoginStep, other: LoginStep): LoginStep {
  return STEPS.indexOf(one) > STEPS.indexOf(other) ? one : other;
}
