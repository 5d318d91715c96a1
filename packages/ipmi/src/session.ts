/**
 * A console's session with a BMC over RMCP+ (IPMI v2.0 §13): logs in, asks one command after
 * another, repeats what was not answered, and says what went wrong in words that tell what to repair.
 */
import { assert, type Instant } from '@holdfast/base';
import type { IpmiFault } from './fault.ts';
import { onIpmiHandshake, onIpmiHandshakeTick, startLogin } from './handshake.ts';
import {
  retryBusyCommand,
  beginIpmiCommand,
  closeSessionCommand,
  ipmiCommandFault,
  matchResponse,
  sendIpmiCommand,
} from './session-command.ts';
import type { IpmiLogin } from './login.ts';
import { COMPLETION_CODE, type IpmiResponse } from './message.ts';
import { decodeIpmiPacket, type RmcpPlusPacket } from './packet.ts';
import {
  type NumberedIpmiCommand,
  type PendingIpmiCommand,
  ipmiDeadlineAfter,
  endSession,
  type OpenIpmiSession,
  type IpmiSessionPhase,
  type IpmiSessionEffect,
  type IpmiSessionInput,
  type IpmiSessionState,
} from './session-state.ts';

/** Commands that may wait. */
const ASKS_MAX = 16;
const SEED_BYTES_MIN = 32;
/** A goodbye is given so many repetitions. */
const GOODBYE_TIMES = 2;

/** `seed`: 32 bytes or more that nobody can guess, another one for every session. */
export function makeIpmiSession(login: IpmiLogin, seed: Uint8Array): IpmiSessionState {
  assert(seed.length >= SEED_BYTES_MIN, 'a session has a seed of 32 bytes');
  return { login, seed, drawn: 0, cause: undefined, waiting: [], phase: { kind: 'new' } };
}

/** Takes one input at `now`; answers with what the world must do, in order. */
export function stepIpmiSession(
  state: IpmiSessionState,
  input: IpmiSessionInput,
  now: Instant,
): IpmiSessionEffect[] {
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
    case 'leave':
      return onLeave(state, now);
    case 'tick':
      return onTick(state, now);
  }
}

/** When `step` wants a tick; undefined where nothing is waited for. */
export function ipmiSessionDeadline({ phase }: IpmiSessionState): Instant | undefined {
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

function onDatagram(state: IpmiSessionState, bytes: Uint8Array, now: Instant): IpmiSessionEffect[] {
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
      return onIpmiHandshake(state, packet, now);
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
  state: IpmiSessionState,
  { attempt, link, current }: Extract<IpmiSessionPhase, { kind: 'raising' }>,
  packet: RmcpPlusPacket,
  now: Instant,
): IpmiSessionEffect[] {
  const response = matchResponse(link, current, packet);
  if (response === undefined) return [];
  const again = retryBusyCommand(link, current, response, now);
  if (again !== undefined) {
    state.phase = { kind: 'raising', attempt, link, current: again };
    return [];
  }
  const fault = raiseFault(response);
  if (fault !== undefined) return [goodbye(state, link, now), ...endSession(state, fault)];
  state.phase = { kind: 'ready', link, current: undefined };
  return [{ kind: 'opened', suite: attempt.suite.id }, ...askNext(state, now)];
}

function raiseFault(response: IpmiResponse): IpmiFault | undefined {
  const { levelNotAvailable, levelAboveLimit, insufficientPrivilege } = COMPLETION_CODE;
  const denials: readonly number[] = [levelNotAvailable, levelAboveLimit, insufficientPrivilege];
  if (denials.includes(response.completion)) return { kind: 'not-allowed', what: 'privilege' };
  return ipmiCommandFault(response);
}

function onAnswer(
  state: IpmiSessionState,
  phase: Extract<IpmiSessionPhase, { kind: 'ready' }>,
  packet: RmcpPlusPacket,
  now: Instant,
): IpmiSessionEffect[] {
  const { current, link } = phase;
  if (current === undefined) return [];
  const response = matchResponse(link, current, packet);
  if (response === undefined) return [];
  phase.current = retryBusyCommand(link, current, response, now);
  if (phase.current !== undefined) return [];
  const { number } = current.ask;
  const fault = ipmiCommandFault(response);
  const outcome: IpmiSessionEffect =
    fault === undefined
      ? { kind: 'answered', ask: number, data: response.data }
      : { kind: 'failed', ask: number, fault };
  return [outcome, ...askNext(state, now)];
}

function onAsk(
  state: IpmiSessionState,
  ask: NumberedIpmiCommand,
  now: Instant,
): IpmiSessionEffect[] {
  assert(state.phase.kind !== 'over' && state.phase.kind !== 'leaving', 'the session is open');
  assert(state.waiting.length < ASKS_MAX, 'the command queue is not full');
  state.waiting.push(ask);
  return askNext(state, now);
}

function askNext(state: IpmiSessionState, now: Instant): IpmiSessionEffect[] {
  const { phase, login } = state;
  if (phase.kind !== 'ready' || phase.current !== undefined) return [];
  const ask = state.waiting.shift();
  if (ask === undefined) return [];
  const waits = { repeatMs: login.repeatMs, giveUpMs: login.commandMs };
  phase.current = beginIpmiCommand(phase.link, ask, now, waits);
  return [sendIpmiCommand(state, phase.link, phase.current)];
}

/** Waits for the BMC to say goodbye too, or a one-session BMC would stay taken. */
function onLeave(state: IpmiSessionState, now: Instant): IpmiSessionEffect[] {
  const { phase, login } = state;
  if (phase.kind === 'over' || phase.kind === 'leaving') return [];
  if (phase.kind !== 'ready') return endSession(state, undefined);
  assert(phase.current === undefined, 'no command is outstanding when the session is closed');
  const { link } = phase;
  const waits = { repeatMs: login.repeatMs, giveUpMs: GOODBYE_TIMES * login.repeatMs };
  const current = beginIpmiCommand(link, closeSessionCommand(link), now, waits);
  state.phase = { kind: 'leaving', link, current };
  return [sendIpmiCommand(state, link, current)];
}

/** Said once, and not waited for. */
function goodbye(state: IpmiSessionState, link: OpenIpmiSession, now: Instant): IpmiSessionEffect {
  return sendIpmiCommand(
    state,
    link,
    beginIpmiCommand(link, closeSessionCommand(link), now, { repeatMs: 0, giveUpMs: 0 }),
  );
}

function onTick(state: IpmiSessionState, now: Instant): IpmiSessionEffect[] {
  const { phase } = state;
  switch (phase.kind) {
    case 'new':
    case 'over':
      return [];
    case 'opening':
    case 'greeting':
    case 'proving':
    case 'resting':
      return onIpmiHandshakeTick(state, phase, now);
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
  state: IpmiSessionState,
  link: OpenIpmiSession,
  current: PendingIpmiCommand,
  now: Instant,
): IpmiSessionEffect[] {
  if (now >= current.giveUpAt) return onSilence(state, current, now);
  if (now < current.repeatAt) return [];
  const isOnce = !current.ask.isRepeatable;
  current.repeatAt = isOnce ? current.giveUpAt : ipmiDeadlineAfter(now, state.login.repeatMs);
  return [sendIpmiCommand(state, link, current)];
}

function onSilence(
  state: IpmiSessionState,
  current: PendingIpmiCommand,
  now: Instant,
): IpmiSessionEffect[] {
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
