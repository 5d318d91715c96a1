/** The session handshake: Open Session, RAKP messages 1 to 4, and the privilege request. */
import type { Instant } from '@holdfast/base';
import { ipmiBytes, padBytes, encodeUtf8 } from './bytes.ts';
import { isEqualConstantTime } from './crypto.ts';
import type { LoginStep } from './fault.ts';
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
import {
  type Handshake,
  handshakeMessage,
  onRefused,
  rejectSuite,
  tagOf,
} from './login-attempts.ts';
import { PRIVILEGE_LEVEL } from './login.ts';
import { IPMI_COMMAND } from './message.ts';
import { IPMI_PAYLOAD_TYPE, type RmcpPlusPacket } from './packet.ts';
import * as rakp from './rakp.ts';
import { RMCP_STATUS } from './rakp.ts';
import {
  type LoginAttempt,
  drawRandomBytes,
  endSession,
  type OpenSession,
  type SessionEffect,
  type SessionState,
} from './session-state.ts';
import { makeIpmiSequenceWindow } from './window.ts';

/** Role flag that makes the BMC look up the user by name only. */
const NAME_ONLY = 0x10;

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
  { attempt: latest, unanswered }: Handshake<'opening'>,
  payload: Uint8Array,
  now: Instant,
): SessionEffect[] {
  const answered = rakp.decodeOpenResponse(payload);
  if (answered?.kind === 'refused')
    return answered.tag === tagOf(latest) ? onRefused(state, latest, answered.status, now) : [];
  if (answered === undefined) return [];
  // A slow BMC may accept a suite after the next one has been offered.
  const made = [latest, ...unanswered].find((each) => isMine(each, answered.answer));
  if (made === undefined) return [];
  const { algorithms, managedId } = answered.answer;
  const { suite } = made;
  const isAsAsked =
    algorithms.authentication === suite.authentication &&
    algorithms.integrity === suite.integrity &&
    algorithms.confidentiality === suite.confidentiality;
  // Some BMCs respond with the only suite that they support, regardless of the request.
  if (!isAsAsked) return rejectSuite(state, made, now);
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

function isMine(made: LoginAttempt, answer: rakp.RakpAnswerHeader): boolean {
  return answer.tag === tagOf(made) && answer.consoleId === made.consoleId;
}

function roleOf({ login }: SessionState): number {
  return PRIVILEGE_LEVEL[login.privilege] | (login.lookup === 'name' ? NAME_ONLY : 0);
}

const STEPS: readonly LoginStep[] = ['opening', 'name', 'proof', 'privilege', 'command'];

function furthestOf(one: LoginStep, other: LoginStep): LoginStep {
  return STEPS.indexOf(one) > STEPS.indexOf(other) ? one : other;
}
