/**
 * The login handshake of a simulated BMC: Open Session and RAKP messages 1 to 4, including all error responses (IPMI
 * v2.0 §13.17 onward).
 */
import {
  rakp3Proof,
  decodeOpenRequest,
  decodeRakp1,
  decodeRakp3,
  encodeOpenResponse,
  encodeRmcpPlusPacket,
  encodeRakp2,
  encodeRakp4,
  encodeRakpRefusal,
  type RakpExchange,
  PRIVILEGE_LEVEL,
  makeIpmiSequenceWindow,
  rakp2Proof,
  IPMI_PAYLOAD_TYPE,
  type RmcpPlusPacket,
  type Rakp1,
  RANDOM_BYTES,
  ipmiSessionKeys,
  rakp4Proof,
  RMCP_STATUS,
  suiteOf,
  ipmiUserKey,
} from '@holdfast/ipmi';
import type { SimulatedBmcUser } from './config.ts';
import {
  countActiveBmcSessions,
  type SimulatedBmc,
  type SimulatedBmcSession,
  type SimulatedBmcWorld,
  isSameBytes,
  type SimulatedBmcSessionPhase,
} from './state.ts';

const LEVEL_MASK = 0x0f;
const NAME_ONLY = 0x10;

/**
 * Returns the response to a handshake message, or undefined if the packet is not a handshake message or refers to an
 * unknown session.
 */
export function simulateBmcLogin(
  bmc: SimulatedBmc,
  packet: RmcpPlusPacket,
  world: SimulatedBmcWorld,
): Uint8Array | undefined {
  switch (packet.payloadType) {
    case IPMI_PAYLOAD_TYPE.openRequest:
      return answerOpen(bmc, packet.payload, world);
    case IPMI_PAYLOAD_TYPE.rakp1:
      return answerName(bmc, packet.payload, world);
    case IPMI_PAYLOAD_TYPE.rakp3:
      return answerProof(bmc, packet.payload, world);
    default:
      return undefined;
  }
}

function answerOpen(
  bmc: SimulatedBmc,
  payload: Uint8Array,
  world: SimulatedBmcWorld,
): Uint8Array | undefined {
  const asked = decodeOpenRequest(payload);
  if (asked === undefined) return undefined;
  const { tag, consoleId, algorithms, privilege } = asked;
  const refused = (status: number): Uint8Array =>
    handshake(IPMI_PAYLOAD_TYPE.openResponse, encodeRakpRefusal({ tag, status, consoleId }));
  const suite = suiteOf(algorithms);
  if (suite === undefined || !bmc.config.suites.includes(suite))
    return refused(RMCP_STATUS.noSuchSuite);
  const before = [...bmc.sessions.values()].find(
    ({ request, from }) => from === world.from && isSameBytes(request, payload),
  );
  if (before === undefined && (world.isBusy || bmc.sessions.size >= bmc.config.sessions)) {
    world.tell('busy', '');
    return refused(RMCP_STATUS.noResources);
  }
  const session = before ?? {
    managedId: newId(bmc, world),
    consoleId,
    suite,
    request: payload.slice(),
    from: world.from,
    heardAt: world.now,
    stage: { kind: 'opened' } satisfies SimulatedBmcSessionPhase,
  };
  bmc.sessions.set(session.managedId, session);
  const { managedId } = session;
  const highest = privilege === 0 ? PRIVILEGE_LEVEL.administrator : privilege;
  return handshake(
    IPMI_PAYLOAD_TYPE.openResponse,
    encodeOpenResponse({
      tag,
      status: RMCP_STATUS.done,
      privilege: highest,
      consoleId,
      managedId,
      algorithms,
    }),
  );
}

function answerName(
  bmc: SimulatedBmc,
  payload: Uint8Array,
  world: SimulatedBmcWorld,
): Uint8Array | undefined {
  const one = decodeRakp1(payload);
  const session = one && bmc.sessions.get(one.managedId);
  if (one === undefined || session === undefined) return undefined;
  const { stage, consoleId } = session;
  if (stage.kind === 'named' && isSameBytes(stage.rakp, payload)) return stage.answer;
  if (stage.kind === 'active') return undefined;
  const found = findUser(bmc, one);
  if (typeof found === 'number') {
    bmc.sessions.delete(session.managedId);
    world.tell('denied', Buffer.from(one.username).toString());
    const why = { tag: one.tag, status: found, consoleId };
    return handshake(IPMI_PAYLOAD_TYPE.rakp2, encodeRakpRefusal(why));
  }
  const exchange: RakpExchange = {
    ...one,
    suite: session.suite,
    consoleId,
    consoleRandom: one.consoleRandom.slice(),
    username: one.username.slice(),
    managedRandom: world.random(RANDOM_BYTES),
    guid: bmc.guid,
  };
  const answer = handshake(
    IPMI_PAYLOAD_TYPE.rakp2,
    encodeRakp2({
      ...exchange,
      tag: one.tag,
      status: RMCP_STATUS.done,
      code: rakp2Proof(exchange, ipmiUserKey(found.password)),
    }),
  );
  session.heardAt = world.now;
  session.stage = { kind: 'named', user: found, exchange, rakp: payload.slice(), answer };
  return answer;
}

/** Returns the user, or the RMCP+ status code with which the login is rejected. */
function findUser(bmc: SimulatedBmc, { role, username }: Rakp1): SimulatedBmcUser | number {
  const level = role & LEVEL_MASK;
  if (level < PRIVILEGE_LEVEL.callback || level > PRIVILEGE_LEVEL.administrator)
    return RMCP_STATUS.badRole;
  const name = Buffer.from(username).toString();
  const named = bmc.config.users.filter((user) => user.name === name);
  const isEnough = ({ privilege }: SimulatedBmcUser): boolean =>
    PRIVILEGE_LEVEL[privilege] >= level;
  const [user] = (role & NAME_ONLY) === 0 ? named.filter(isEnough) : named;
  if (user === undefined) return RMCP_STATUS.unknownName;
  if (!isEnough(user)) return RMCP_STATUS.roleNotAllowed;
  const { sessions = Infinity } = user;
  return countActiveBmcSessions(bmc, name) < sessions ? user : RMCP_STATUS.noResourcesForRole;
}

function answerProof(
  bmc: SimulatedBmc,
  payload: Uint8Array,
  world: SimulatedBmcWorld,
): Uint8Array | undefined {
  const three = decodeRakp3(payload);
  const session = three && bmc.sessions.get(three.managedId);
  if (three === undefined || session === undefined) return undefined;
  const { stage, managedId } = session;
  if (stage.kind === 'active') return isSameBytes(stage.rakp, payload) ? stage.answer : undefined;
  if (stage.kind === 'opened') return refuseProof(session, three.tag, RMCP_STATUS.inactiveSession);
  const { user, exchange } = stage;
  if (three.status !== RMCP_STATUS.done) {
    bmc.sessions.delete(managedId);
    return undefined;
  }
  const key = ipmiUserKey(user.password);
  if (!isSameBytes(rakp3Proof(exchange, key), three.code)) {
    bmc.sessions.delete(managedId);
    world.tell('denied', user.name);
    return refuseProof(session, three.tag, RMCP_STATUS.badProof);
  }
  const { kg } = bmc.config;
  const keys = ipmiSessionKeys(exchange, kg === undefined ? key : ipmiUserKey(kg));
  const code = rakp4Proof(exchange, keys);
  const { consoleId, suite } = session;
  const answer = handshake(
    IPMI_PAYLOAD_TYPE.rakp4,
    encodeRakp4({ tag: three.tag, status: RMCP_STATUS.done, consoleId, code }),
  );
  const limit = exchange.role & LEVEL_MASK;
  session.heardAt = world.now;
  session.stage = {
    kind: 'active',
    user,
    keys,
    protection: { suite, keys },
    rakp: payload.slice(),
    answer,
    limit,
    level: Math.min(limit, PRIVILEGE_LEVEL.user),
    received: makeIpmiSequenceWindow(),
    sent: 0,
    last: undefined,
  };
  world.tell('opened', user.name);
  return answer;
}

function refuseProof({ consoleId }: SimulatedBmcSession, tag: number, status: number): Uint8Array {
  return handshake(IPMI_PAYLOAD_TYPE.rakp4, encodeRakpRefusal({ tag, status, consoleId }));
}

function handshake(payloadType: number, payload: Uint8Array): Uint8Array {
  return encodeRmcpPlusPacket({ payloadType, sessionId: 0, sequence: 0, payload });
}

/** Returns a nonzero session ID that has not been used before. */
function newId(bmc: SimulatedBmc, { random }: SimulatedBmcWorld): number {
  bmc.opened += 1;
  const [high = 0, low = 0] = random(2);
  return ((high << 23) | (low << 15) | (bmc.opened & 0x7fff)) >>> 0;
}
