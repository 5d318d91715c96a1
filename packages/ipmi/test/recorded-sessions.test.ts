/** Recomputes every value in the recorded sessions: authentication codes, keys, signatures, ciphertexts and frames. */
import t from 'tap';
import {
  rakp3Proof,
  type RakpExchange,
  rakp2Proof,
  ipmiSessionKeys,
  rakp4Proof,
  ipmiUserKey,
} from '#src/keys.js';
import {
  decodeIpmiRequest,
  decodeResponse,
  encodeRequest,
  encodeIpmiResponse,
} from '#src/message.js';
import {
  decodeIpmiPacket,
  encodeIpmi15Packet,
  encodeRmcpPlusPacket,
  encodeRmcpPong,
  type Ipmi15Packet,
} from '#src/packet.js';
import * as rakp from '#src/rakp.js';
import { openIpmiPacket, sealIpmiPacket } from '#src/seal.js';
import { suiteOf } from '#src/suites.js';
import { md5Code } from '#src/ipmi15-auth.js';
import { type Datagram, firstOf, hex, recording, recordings } from './golden.ts';

const PASSWORD = 'secret';
const KG = 'abcdefghijklmnopqrs';

/**
 * Returns the values negotiated in a recorded handshake and the RAKP 2 authentication code. Throws if the handshake
 * did not get that far.
 */
function handshake(datagrams: readonly Datagram[]) {
  const open = rakp.decodeOpenResponse(firstOf(datagrams, 'openResponse').payload);
  const one = rakp.decodeRakp1(firstOf(datagrams, 'rakp1').payload);
  const two = rakp.decodeRakp2(firstOf(datagrams, 'rakp2').payload);
  if (open?.kind !== 'done' || one === undefined || two?.kind !== 'done')
    throw new Error('no handshake');
  const suite = suiteOf(open.answer.algorithms);
  if (suite === undefined) throw new Error('no suite');
  const { consoleId, managedId } = open.answer;
  const { consoleRandom, role, username } = one;
  const { managedRandom, guid, code } = two.answer;
  const exchange: RakpExchange = {
    suite,
    consoleId,
    managedId,
    consoleRandom,
    managedRandom,
    guid,
    role,
    username,
  };
  return { exchange, code };
}

const SESSIONS: readonly { name: string; suite: number; kg?: string; sealed: number }[] = [
  { name: 'suite1-status-user_admin-pw_secret', suite: 1, sealed: 14 },
  { name: 'suite2-status-user_admin-pw_secret', suite: 2, sealed: 14 },
  { name: 'suite3-status-user_admin-pw_secret', suite: 3, sealed: 14 },
  { name: 'suite6-status-user_admin-pw_secret', suite: 6, sealed: 17 },
  {
    name: 'suite3-kg_abcdefghijklmnopqrs-user_admin-pw_secret',
    suite: 3,
    kg: KG,
    sealed: 14,
  },
  { name: 'pyghmi-suite3-status-user_admin-pw_secret', suite: 3, sealed: 14 },
];

void t.test('the recordings are present', (t) => {
  t.equal(recordings().length, 12);
  t.end();
});

for (const { name, suite, kg, sealed } of SESSIONS) {
  void t.test(
    `${name}: authentication codes, keys and all session packets match`,

    (t) => {
      const datagrams = recording(name);
      const { exchange, code } = handshake(datagrams);
      t.equal(exchange.suite.id, suite);
      const user = ipmiUserKey(PASSWORD);
      t.equal(hex(rakp2Proof(exchange, user)), hex(code), 'RAKP 2');
      const three = rakp.decodeRakp3(firstOf(datagrams, 'rakp3').payload);
      t.equal(hex(rakp3Proof(exchange, user)), hex(three?.code ?? user), 'RAKP 3');
      const keys = ipmiSessionKeys(exchange, kg === undefined ? user : ipmiUserKey(kg));
      const four = rakp.decodeRakp4(firstOf(datagrams, 'rakp4').payload);
      t.ok(four?.kind === 'done');
      if (four?.kind !== 'done') return;
      t.equal(hex(rakp4Proof(exchange, keys)), hex(four.answer.code), 'RAKP 4');

      const protection = { suite: exchange.suite, keys };
      let opened = 0;
      for (const { from, bytes } of datagrams) {
        const packet = decodeIpmiPacket(bytes);
        if (packet?.kind !== 'plus' || packet.sessionId === 0) continue;
        const payload = openIpmiPacket(protection, packet);
        t.ok(payload, `packet ${packet.sequence} from the ${from}`);
        if (payload === undefined) continue;
        const { sessionId, sequence } = packet;
        const again = sealIpmiPacket(protection, {
          sessionId,
          sequence,
          payload,
          iv: packet.payload.subarray(0, 16),
        });
        t.equal(hex(again), hex(bytes), 're-encrypting yields the same datagram');
        t.ok(
          from === 'console' ? decodeIpmiRequest(payload) : decodeResponse(payload),
          'the payload is a complete message',
        );
        opened += 1;
      }
      t.equal(opened, sealed);
      t.end();
    },
  );
}

void t.test(
  'every recorded frame and handshake message re-encodes to the same bytes',

  (t) => {
    for (const name of recordings()) {
      for (const { bytes } of recording(name)) {
        const packet = decodeIpmiPacket(bytes);
        if (packet === undefined) {
          t.equal(hex(bytes), hex(encodeRmcpPong(0)), `${name}: response to a presence ping`);
          continue;
        }
        if (packet.kind !== 'plus' || packet.sessionId !== 0) continue;
        t.equal(hex(encodeRmcpPlusPacket(packet)), hex(bytes), `${name}: frame`);
        const again = encodedAgain(packet.payloadType, packet.payload);
        t.equal(hex(again ?? new Uint8Array()), hex(packet.payload), `${name}: message`);
      }
    }
    t.end();
  },
);

function encodedAgain(type: number, payload: Uint8Array): Uint8Array | undefined {
  const request = rakp.decodeOpenRequest(payload);
  const response = rakp.decodeOpenResponse(payload);
  const one = rakp.decodeRakp1(payload);
  const two = rakp.decodeRakp2(payload);
  const three = rakp.decodeRakp3(payload);
  const four = rakp.decodeRakp4(payload);
  switch (type) {
    case 0x10:
      return request && rakp.encodeOpenRequest(request);
    case 0x11:
      // The error response of ipmi_sim is only two bytes long and matches no specified layout, so it cannot be
      // re-encoded.
      if (response?.kind === 'refused') return payload.length === 2 ? payload : undefined;
      return response && rakp.encodeOpenResponse(response.answer);
    case 0x12:
      return one && rakp.encodeRakp1(one);
    case 0x13:
      // The only recorded error response also carries all the remaining fields.
      if (two?.kind === 'refused') return two.status === 0x0d ? payload : undefined;
      return two && rakp.encodeRakp2(two.answer);
    case 0x14:
      return three && rakp.encodeRakp3(three);
    default:
      return four?.kind === 'done' ? rakp.encodeRakp4(four.answer) : undefined;
  }
}

void t.test('the failures in the recordings are detected', (t) => {
  const wrong = handshake(recording('suite3-wrong-password-user_admin-pw_wrong'));
  t.not(
    hex(rakp2Proof(wrong.exchange, ipmiUserKey('wrong'))),
    hex(wrong.code),
    'the entered password does not match',
  );
  t.equal(
    hex(rakp2Proof(wrong.exchange, ipmiUserKey(PASSWORD))),
    hex(wrong.code),
    'the correct password matches',
  );

  const keyless = recording('suite3-kg-missing');
  const { exchange } = handshake(keyless);
  const four = rakp.decodeRakp4(firstOf(keyless, 'rakp4').payload);
  const proof = four?.kind === 'done' ? hex(four.answer.code) : '';
  const proofWith = (group: string): string =>
    hex(rakp4Proof(exchange, ipmiSessionKeys(exchange, ipmiUserKey(group))));
  t.not(proofWith(PASSWORD), proof, 'without the group key');
  t.equal(proofWith(KG), proof, 'with the group key');

  const unknown = rakp.decodeRakp2(firstOf(recording('suite3-unknown-user'), 'rakp2').payload);
  t.match(unknown, { kind: 'refused', status: rakp.RMCP_STATUS.unknownName });
  const refused = firstOf(recording('suite17-refused'), 'openResponse').payload;
  t.match(rakp.decodeOpenResponse(refused), {
    kind: 'refused',
    status: rakp.RMCP_STATUS.badAuthentication,
  });
  t.end();
});

void t.test(
  'IPMI 1.5 sessionless frames, MD5 codes and messages match the recordings',

  (t) => {
    let codes = 0;
    for (const name of recordings()) {
      for (const { from, bytes } of recording(name)) {
        const packet = decodeIpmiPacket(bytes);
        if (packet?.kind !== 'plain') continue;
        t.equal(hex(messageAgain(from, packet.payload)), hex(packet.payload), `${name}: message`);
        if (packet.authType === 0) t.equal(hex(plainAgain(packet)), hex(bytes), `${name}: frame`);
        else {
          t.equal(hex(md5Code(PASSWORD, packet)), hex(packet.authCode), `${name}: code`);
          codes += 1;
        }
      }
    }
    t.equal(codes, 16);
    t.end();
  },
);

function plainAgain(packet: Ipmi15Packet): Uint8Array {
  const frame = Buffer.from(encodeIpmi15Packet(packet.payload));
  // A response may carry the ID of a session that has not started yet.
  frame.writeUInt32LE(packet.sequence, 5);
  frame.writeUInt32LE(packet.sessionId, 9);
  return frame;
}

/**
 * Decodes and re-encodes a console request or a BMC response. For a response, the matching request is reconstructed.
 */
function messageAgain(from: Datagram['from'], payload: Uint8Array): Uint8Array {
  const request = decodeIpmiRequest(payload);
  if (from === 'console') return request === undefined ? new Uint8Array() : encodeRequest(request);
  const response = decodeResponse(payload);
  if (response === undefined) return new Uint8Array();
  const { netFn, command, sequence, completion, data } = response;
  const asked = {
    netFn: netFn & ~1,
    command,
    sequence,
    from: payload[0] ?? 0,
    fromUnit: 0,
    data: new Uint8Array(),
  };
  return encodeIpmiResponse(asked, completion, data);
}
