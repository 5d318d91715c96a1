/** Sends commands and matches responses within an open session. Each received packet is accepted only once. */
import type { Instant } from '@holdfast/base';
import { encodeUint32 } from './bytes.ts';
import type { IpmiFault } from './fault.ts';
import {
  IPMI_COMMAND,
  COMPLETION_CODE,
  decodeResponse,
  encodeRequest,
  type IpmiResponse,
} from './message.ts';
import type { RmcpPlusPacket } from './packet.ts';
import { openIpmiPacket, sealIpmiPacket } from './seal.ts';
import {
  type NumberedCommand,
  type PendingCommand,
  drawRandomBytes,
  deadlineAfter,
  type OpenSession,
  type SessionEffect,
  type SessionState,
} from './session-state.ts';
import { isFreshIpmiSequence, recordIpmiSequence } from './window.ts';

const MESSAGE_NUMBERS = 64;
const IV_BYTES = 16;

/** Assigns the next message number to a command and sets its deadlines. Use `sendCommand` to transmit it. */
export function beginCommand(
  link: OpenSession,
  ask: NumberedCommand,
  now: Instant,
  ms: Waits,
): PendingCommand {
  link.asked = (link.asked + 1) % MESSAGE_NUMBERS;
  return {
    ask,
    sequence: link.asked,
    askedAt: now,
    giveUpAt: deadlineAfter(now, ms.giveUpMs),
    repeatAt: deadlineAfter(now, ask.isRepeatable ? ms.repeatMs : ms.giveUpMs),
  };
}

type Waits = { readonly repeatMs: number; readonly giveUpMs: number };

/** Delay before retrying a command that the BMC rejected as busy. */
const BUSY_PAUSE_MS = 250;

/** Completion codes that guarantee that the command was not executed (IPMI v2.0, table 5-2). */
const NOT_DONE: readonly number[] = [
  COMPLETION_CODE.busy,
  COMPLETION_CODE.updatingRecords,
  COMPLETION_CODE.updatingFirmware,
  COMPLETION_CODE.starting,
];
/** Completion codes that do not indicate whether the command was executed. */
const UNDECIDED: readonly number[] = [
  COMPLETION_CODE.timeout,
  COMPLETION_CODE.outOfSpace,
  COMPLETION_CODE.notProvided,
  COMPLETION_CODE.duplicate,
];

/**
 * Schedules a retry of a command that failed with a transient completion code. Returns undefined if a retry is
 * unsafe, pointless or too late.
 *
 * The retry gets a new message number, because a BMC replays its previous response to a number that it has already
 * seen. The original deadline still applies.
 */
export function retryBusyCommand(
  link: OpenSession,
  { ask, askedAt, giveUpAt }: PendingCommand,
  { completion }: IpmiResponse,
  now: Instant,
): PendingCommand | undefined {
  const isWorthIt =
    NOT_DONE.includes(completion) || (ask.isRepeatable && UNDECIDED.includes(completion));
  const repeatAt = deadlineAfter(now, BUSY_PAUSE_MS);
  if (!isWorthIt || repeatAt >= giveUpAt) return undefined;
  link.asked = (link.asked + 1) % MESSAGE_NUMBERS;
  const refusal: IpmiFault = { kind: 'command-refused', completion };
  return { ask, sequence: link.asked, askedAt, giveUpAt, repeatAt, refusal };
}

/**
 * Sends the command in a new packet. A retransmission has a new packet sequence number but keeps the message number.
 */
export function sendCommand(
  state: SessionState,
  link: OpenSession,
  current: PendingCommand,
): SessionEffect {
  link.sent += 1;
  const { command } = current.ask;
  return {
    kind: 'send',
    bytes: sealIpmiPacket(link.protection, {
      sessionId: link.managedId,
      sequence: link.sent,
      payload: encodeRequest({ ...command, sequence: current.sequence }),
      iv: drawRandomBytes(state, IV_BYTES),
    }),
  };
}

/**
 * Returns the response to `current`, or undefined if the packet is forged, stale, a duplicate, or belongs to another
 * session or command.
 */
export function matchResponse(
  link: OpenSession,
  current: PendingCommand,
  packet: RmcpPlusPacket,
): IpmiResponse | undefined {
  if (packet.sessionId !== link.consoleId || !isFreshIpmiSequence(link.received, packet.sequence))
    return undefined;
  const payload = openIpmiPacket(link.protection, packet);
  if (payload === undefined) return undefined;
  recordIpmiSequence(link.received, packet.sequence);
  const response = decodeResponse(payload, packet.isSigned);
  if (response === undefined) return undefined;
  const { netFn, command } = current.ask.command;
  const isAnswer =
    response.netFn === (netFn | 1) &&
    response.command === command &&
    response.sequence === current.sequence;
  return isAnswer ? response : undefined;
}

export function commandFault({ completion }: IpmiResponse): IpmiFault | undefined {
  if (completion === COMPLETION_CODE.done) return undefined;
  if (completion === COMPLETION_CODE.insufficientPrivilege)
    return { kind: 'not-allowed', what: 'command' };
  return { kind: 'command-refused', completion };
}

export function closeSessionCommand(link: OpenSession): NumberedCommand {
  return {
    number: 0,
    isRepeatable: true,
    command: { ...IPMI_COMMAND.closeSession, data: encodeUint32(link.managedId) },
  };
}
