/**
 * The console side of an RMCP+ session with a BMC (IPMI v2.0 §13). It logs in, sends commands one at a time,
 * retransmits on timeout, and reports errors in enough detail to show what needs fixing.
 */
import { assert, type Instant } from '@holdfast/base';
import type { IpmiFault } from './fault.ts';
import { onHandshake } from './handshake.ts';
import {
  onHandshakeTick,
  rejectSuite,
  retryLogin,
  SENT_MAX,
  startLogin,
} from './login-attempts.ts';
import {
  retryBusyCommand,
  beginCommand,
  closeSessionCommand,
  commandFault,
  matchResponse,
  sendCommand,
} from './session-command.ts';
import type { IpmiLogin } from './login.ts';
import { COMPLETION_CODE, type IpmiResponse } from './message.ts';
import { decodeIpmiPacket, type RmcpPlusPacket } from './packet.ts';
import {
  type NumberedCommand,
  type PendingCommand,
  deadlineAfter,
  endSession,
  type OpenSession,
  type SessionPhase,
  type SessionEffect,
  type SessionInput,
  type SessionState,
} from './session-state.ts';

/** Maximum number of queued commands. */
const ASKS_MAX = 16;
const SEED_BYTES_MIN = 32;
/** Number of times that Close Session is sent before giving up. */
const GOODBYE_TIMES = 2;

/** Creates a session. `seed` must be at least 32 unpredictable bytes and must be unique to the session. */
export function makeIpmiSession(login: IpmiLogin, seed: Uint8Array): SessionState {
  assert(seed.length >= SEED_BYTES_MIN, 'a session has a seed of 32 bytes');
  return { login, seed, drawn: 0, cause: undefined, waiting: [], phase: { kind: 'new' } };
}

/** Processes one input at time `now` and returns the effects that the driver must perform, in order. */
export function stepIpmiSession(
  state: SessionState,
  input: SessionInput,
  now: Instant,
): SessionEffect[] {
  switch (input.kind) {
    case 'open':
      return startLogin(state, now);
    case 'datagram':
      return onDatagram(state, input.bytes, now);
    case 'trouble':
      state.cause = input.cause;
      return [];
    case 'ask':
      return onAsk(state, input.ask, now);
    case 'cancel':
      return onCancel(state);
    case 'leave':
      return onLeave(state, now);
    case 'tick':
      return onTick(state, now);
  }
}

/** Returns the time at which the next tick is due, or undefined if no timer is pending. */
export function sessionDeadline({ phase }: SessionState): Instant | undefined {
  switch (phase.kind) {
    case 'new':
    case 'over':
      return undefined;
    case 'opening':
    case 'greeting':
    case 'proving':
      return sooner(phase.pending.repeatAt, phase.attempt.giveUpAt);
    case 'resting':
      return sooner(phase.until, phase.attempt.giveUpAt);
    case 'raising':
    case 'leaving':
      return sooner(phase.current.repeatAt, phase.current.giveUpAt);
    case 'ready':
      return phase.current && sooner(phase.current.repeatAt, phase.current.giveUpAt);
  }
}

function onDatagram(state: SessionState, bytes: Uint8Array, now: Instant): SessionEffect[] {
  const packet = decodeIpmiPacket(bytes);
  if (packet?.kind !== 'plus') return [];
  const { phase } = state;
  switch (phase.kind) {
    case 'new':
    case 'over':
    case 'resting':
      return [];
    case 'opening':
    case 'greeting':
    case 'proving':
      return onHandshake(state, packet, now);
    case 'raising':
      return onRaised(state, phase, packet, now);
    case 'ready':
      return onAnswer(state, phase, packet, now);
    case 'leaving':
      return matchResponse(phase.link, phase.current, packet) === undefined
        ? []
        : endSession(state, undefined);
  }
}

function onRaised(
  state: SessionState,
  { attempt, link, current }: Extract<SessionPhase, { kind: 'raising' }>,
  packet: RmcpPlusPacket,
  now: Instant,
): SessionEffect[] {
  const response = matchResponse(link, current, packet);
  if (response === undefined) return [];
  const again = retryBusyCommand(link, current, response, now);
  if (again !== undefined) {
    state.phase = { kind: 'raising', attempt, link, current: again };
    return [];
  }
  const fault = raiseFault(response);
  if (fault !== undefined)
    return [goodbye(state, link, now), ...rejectSuite(state, attempt, now, fault)];
  state.phase = { kind: 'ready', link, current: undefined };
  return [{ kind: 'opened', suite: attempt.suite.id }, ...askNext(state, now)];
}

function raiseFault(response: IpmiResponse): IpmiFault | undefined {
  const { levelNotAvailable, levelAboveLimit, insufficientPrivilege } = COMPLETION_CODE;
  const denials: readonly number[] = [levelNotAvailable, levelAboveLimit, insufficientPrivilege];
  if (denials.includes(response.completion)) return { kind: 'not-allowed', what: 'privilege' };
  return commandFault(response);
}

function onAnswer(
  state: SessionState,
  phase: Extract<SessionPhase, { kind: 'ready' }>,
  packet: RmcpPlusPacket,
  now: Instant,
): SessionEffect[] {
  const { current, link } = phase;
  if (current === undefined) return [];
  const response = matchResponse(link, current, packet);
  if (response === undefined) return [];
  phase.current = retryBusyCommand(link, current, response, now);
  if (phase.current !== undefined) return [];
  const { number } = current.ask;
  const fault = commandFault(response);
  const outcome: SessionEffect =
    fault === undefined
      ? { kind: 'answered', ask: number, data: response.data }
      : { kind: 'failed', ask: number, fault };
  return [outcome, ...askNext(state, now)];
}

function onAsk(state: SessionState, ask: NumberedCommand, now: Instant): SessionEffect[] {
  assert(state.phase.kind !== 'over' && state.phase.kind !== 'leaving', 'the session is open');
  assert(state.waiting.length < ASKS_MAX, 'the command queue is not full');
  state.waiting.push(ask);
  return askNext(state, now);
}

function onCancel({ phase, waiting }: SessionState): SessionEffect[] {
  const commands = waiting.splice(0);
  if (phase.kind === 'ready' && phase.current !== undefined) {
    commands.unshift(phase.current.ask);
    phase.current = undefined;
  }
  return commands.map(({ number }) => ({
    kind: 'failed',
    ask: number,
    fault: { kind: 'canceled' },
  }));
}

function askNext(state: SessionState, now: Instant): SessionEffect[] {
  const { phase, login } = state;
  if (phase.kind !== 'ready' || phase.current !== undefined) return [];
  const ask = state.waiting.shift();
  if (ask === undefined) return [];
  const waits = { repeatMs: login.repeatMs, giveUpMs: login.commandMs };
  phase.current = beginCommand(phase.link, ask, now, waits);
  return [sendCommand(state, phase.link, phase.current)];
}

/**
 * Closes the session and waits for the acknowledgment. Otherwise, a BMC that supports only one session could remain
 * unavailable.
 */
function onLeave(state: SessionState, now: Instant): SessionEffect[] {
  const { phase, login } = state;
  if (phase.kind === 'over' || phase.kind === 'leaving') return [];
  if (phase.kind !== 'ready') return endSession(state, undefined);
  assert(phase.current === undefined, 'no command is outstanding when the session is closed');
  const { link } = phase;
  const waits = { repeatMs: login.repeatMs, giveUpMs: GOODBYE_TIMES * login.repeatMs };
  const current = beginCommand(link, closeSessionCommand(link), now, waits);
  state.phase = { kind: 'leaving', link, current };
  return [sendCommand(state, link, current)];
}

/** Sends Close Session once, without waiting for the response. */
function goodbye(state: SessionState, link: OpenSession, now: Instant): SessionEffect {
  return sendCommand(
    state,
    link,
    beginCommand(link, closeSessionCommand(link), now, { repeatMs: 0, giveUpMs: 0 }),
  );
}

function onTick(state: SessionState, now: Instant): SessionEffect[] {
  const { phase } = state;
  switch (phase.kind) {
    case 'new':
    case 'over':
      return [];
    case 'opening':
    case 'greeting':
    case 'proving':
    case 'resting':
      return onHandshakeTick(state, phase, now);
    case 'raising':
    case 'leaving':
      return onCurrentTick(state, phase.link, phase.current, now);
    case 'ready':
      return phase.current === undefined
        ? []
        : onCurrentTick(state, phase.link, phase.current, now);
  }
}

function onCurrentTick(
  state: SessionState,
  link: OpenSession,
  current: PendingCommand,
  now: Instant,
): SessionEffect[] {
  if (now >= current.giveUpAt) return onSilence(state, current, now);
  if (now < current.repeatAt) return [];
  const { phase } = state;
  // A BMC with a faulty suite completes the handshake, and then drops every protected packet.
  const isIgnored = link.sent >= SENT_MAX && current.refusal === undefined;
  if (phase.kind === 'raising' && isIgnored && phase.attempt.number < phase.attempt.suites.length)
    return [goodbye(state, link, now), ...retryLogin(state, phase.attempt, now)];
  const isOnce = !current.ask.isRepeatable;
  current.repeatAt = isOnce ? current.giveUpAt : deadlineAfter(now, state.login.repeatMs);
  return [sendCommand(state, link, current)];
}

function onSilence(state: SessionState, current: PendingCommand, now: Instant): SessionEffect[] {
  const { phase } = state;
  const waitedMs = Math.round(now - current.askedAt);
  const step = phase.kind === 'raising' ? 'privilege' : 'command';
  const silence: IpmiFault = { kind: 'no-answer', step, waitedMs, cause: state.cause };
  const fault = current.refusal ?? silence;
  switch (phase.kind) {
    case 'leaving':
      return endSession(state, undefined);
    case 'ready':
      phase.current = undefined;
      return [{ kind: 'failed', ask: current.ask.number, fault }, ...askNext(state, now)];
    case 'raising':
    case 'new':
    case 'opening':
    case 'greeting':
    case 'proving':
    case 'resting':
    case 'over':
      return endSession(state, fault);
  }
}

function sooner(one: Instant, other: Instant): Instant {
  return one < other ? one : other;
}
