/**
 * A simulated BMC, implemented as a function from datagram to response. It supports IPMI v2.0 over LAN and enforces
 * users and privileges.
 */
import {
  decodeIpmiPacket,
  decodeIpmiRequest,
  encodeIpmi15Packet,
  encodeRmcpPlusPacket,
  encodeRmcpPong,
  encodeIpmiResponse,
  isFreshIpmiSequence,
  openIpmiPacket,
  IPMI_PAYLOAD_TYPE,
  type Ipmi15Packet,
  type RmcpPlusPacket,
  recordIpmiSequence,
  sealIpmiPacket,
} from '@holdfast/ipmi';
import { simulateBmcCommand, answerBeforeBmcLogin } from './commands.ts';
import type { SimulatedBmcConfig } from './config.ts';
import { simulateBmcLogin } from './login.ts';
import {
  type SimulatedBmcActivePhase,
  type SimulatedBmc,
  type SimulatedBmcSession,
  type SimulatedBmcWorld,
  expireBmcSessions,
  isSameBytes,
} from './state.ts';

const IV_BYTES = 16;

type Answered = {
  readonly bytes: Uint8Array;
  /** Whether this is the response to a power control command. */
  readonly isOrder: boolean;
};

/** Creates a simulated BMC. `guid` must be 16 bytes long. */
export function makeSimulatedBmc(config: SimulatedBmcConfig, guid: Uint8Array): SimulatedBmc {
  return { config, guid, sessions: new Map(), opened: 0 };
}

/**
 * Returns the response to a datagram, or undefined if it is ignored, for example because it is malformed or the
 * sender has no session.
 */
export function simulateBmcAnswer(
  bmc: SimulatedBmc,
  datagram: Uint8Array,
  world: SimulatedBmcWorld,
): Answered | undefined {
  expireBmcSessions(bmc, world);
  const packet = decodeIpmiPacket(datagram);
  switch (packet?.kind) {
    case undefined:
      return undefined;
    case 'ping':
      return plain(encodeRmcpPong(packet.tag));
    case 'plain':
      return plain(answerPlain(bmc, packet));
    case 'plus':
      if (packet.sessionId !== 0) return answerWithin(bmc, packet, world);
      return plain(simulateBmcLogin(bmc, packet, world) ?? answerStranger(bmc, packet));
  }
}

function plain(bytes: Uint8Array | undefined): Answered | undefined {
  return bytes && { bytes, isOrder: false };
}

/** Handles sessionless requests in IPMI 1.5 format. IPMI 1.5 sessions are not supported. */
function answerPlain(bmc: SimulatedBmc, packet: Ipmi15Packet): Uint8Array | undefined {
  const response = packet.sessionId === 0 ? messageOutside(bmc, packet.payload) : undefined;
  return response && encodeIpmi15Packet(response);
}

/** Handles sessionless requests in RMCP+ format. The same requests are supported as in IPMI 1.5 format. */
function answerStranger(bmc: SimulatedBmc, packet: RmcpPlusPacket): Uint8Array | undefined {
  if (packet.payloadType !== IPMI_PAYLOAD_TYPE.message || packet.isSigned || packet.isSealed)
    return undefined;
  const payload = messageOutside(bmc, packet.payload);
  return (
    payload &&
    encodeRmcpPlusPacket({
      payloadType: IPMI_PAYLOAD_TYPE.message,
      sessionId: 0,
      sequence: 0,
      payload,
    })
  );
}

function messageOutside(bmc: SimulatedBmc, payload: Uint8Array): Uint8Array | undefined {
  const request = decodeIpmiRequest(payload);
  const reply = request && answerBeforeBmcLogin(request, bmc);
  if (request === undefined || reply === undefined) return undefined;
  return encodeIpmiResponse(request, reply.completion, reply.data);
}

function answerWithin(
  bmc: SimulatedBmc,
  packet: RmcpPlusPacket,
  world: SimulatedBmcWorld,
): Answered | undefined {
  const session = bmc.sessions.get(packet.sessionId);
  if (session?.stage.kind !== 'active') return undefined;
  const { stage } = session;
  if (!isFreshIpmiSequence(stage.received, packet.sequence)) return undefined;
  const payload = openIpmiPacket(stage.protection, packet);
  const request = payload && decodeIpmiRequest(payload);
  if (payload === undefined || request === undefined) return undefined;
  recordIpmiSequence(stage.received, packet.sequence);
  session.heardAt = world.now;
  const { last } = stage;
  // A retransmitted request gets the cached response and is not executed again.
  if (last !== undefined && isSameBytes(last.request, payload))
    return { bytes: seal(session, stage, last.response, world), isOrder: false };
  const reply = simulateBmcCommand(request, { bmc, session, stage, world });
  const response = encodeIpmiResponse(request, reply.completion, reply.data);
  if (bmc.config.badChecksum) response[response.length - 1] = ~(response.at(-1) ?? 0) & 0xff;
  stage.last = { request: payload.slice(), response };
  return { bytes: seal(session, stage, response, world), isOrder: reply.isOrder === true };
}

function seal(
  { consoleId }: SimulatedBmcSession,
  stage: SimulatedBmcActivePhase,
  payload: Uint8Array,
  world: SimulatedBmcWorld,
): Uint8Array {
  stage.sent += 1;
  return sealIpmiPacket(stage.protection, {
    sessionId: consoleId,
    sequence: stage.sent,
    payload,
    iv: world.random(IV_BYTES),
  });
}
