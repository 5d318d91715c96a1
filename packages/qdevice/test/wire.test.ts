/** Tests that messages are encoded byte for byte as corosync-qdevice and corosync-qnetd encode them (T7.1 to T7.5). */
import {
  decodeQdeviceMessage,
  encodeQdeviceMessage,
  makeQdeviceFrameReader,
  QDEVICE_ERROR,
  type QdeviceFrame,
  type QdeviceMessage,
  readQdeviceFrames,
} from '#src/index.js';
import t from 'tap';
import { RECORDED_SESSION } from './support/recorded-session.ts';

const MAX_BYTES = 32768;

function bytes(hex: string): Uint8Array {
  return Uint8Array.from(Buffer.from(hex, 'hex'));
}

function decode(hex: string): ReturnType<typeof decodeQdeviceMessage> {
  const whole = bytes(hex);
  return decodeQdeviceMessage((whole[0] ?? 0) * 256 + (whole[1] ?? 0), whole.subarray(6));
}

void t.test('every recorded message is decoded and re-encoded to the same bytes', (t) => {
  t.equal(RECORDED_SESSION.length, 79);
  for (const { hex } of RECORDED_SESSION) {
    const message = decode(hex);
    if (!message.ok) {
      t.fail(`could not decode: ${hex}`);
      continue;
    }
    t.equal(Buffer.from(encodeQdeviceMessage(message.value)).toString('hex'), hex);
  }
  t.end();
});

void t.test('recorded messages decode to the expected fields', (t) => {
  const rows: [hex: string, message: QdeviceMessage][] = [
    [
      '00000000001000000004000000010001000473706563',
      { kind: 'preinit', seq: 1, clusterName: 'spec' },
    ],
    [
      '000a0000002900000004000000050012000102000d000c000000010000000000000005001100080009000400000001',
      {
        kind: 'node-list',
        seq: 5,
        listType: 'membership',
        ringId: { nodeId: 1, seq: 5 },
        nodes: [{ nodeId: 1 }],
      },
    ],
    [
      '000a000000230000000400000006001200010300140001000011000d00090004000000010010000101',
      {
        kind: 'node-list',
        seq: 6,
        listType: 'quorum',
        isQuorate: false,
        nodes: [{ nodeId: 1, state: 'member' }],
      },
    ],
    [
      '000e0000001d00000004000000020013000102000d000c000000020000000000000015',
      { kind: 'vote-info', seq: 2, vote: 'nack', ringId: { nodeId: 2, seq: 21 } },
    ],
  ];
  for (const [hex, message] of rows) t.same(decode(hex), { ok: true, value: message });
  t.end();
});

void t.test('messages that are not in the recording survive a round trip', (t) => {
  const ringId = { nodeId: 4294967295, seq: 2 ** 53 - 1 };
  const messages: QdeviceMessage[] = [
    { kind: 'starttls', seq: 2 },
    { kind: 'server-error', error: QDEVICE_ERROR.decoding },
    { kind: 'ask-for-vote', seq: 3 },
    { kind: 'ask-for-vote-reply', seq: 3, vote: 'wait-for-reply', ringId },
    { kind: 'heuristics-change', seq: 4, heuristics: 'fail' },
    { kind: 'heuristics-change-reply', seq: 4, vote: 'nack', ringId, heuristics: 'fail' },
    {
      kind: 'node-list',
      seq: 5,
      listType: 'changed-config',
      configVersion: 2n ** 64n - 1n,
      nodes: [{ nodeId: 7, dataCenterId: 3, state: 'leaving' }],
      heuristics: 'pass',
    },
    {
      kind: 'init',
      seq: 6,
      nodeId: 7,
      algorithm: 'lms',
      heartbeatMs: 1000,
      tieBreaker: { mode: 'node', nodeId: 7 },
      ringId,
    },
  ];
  for (const message of messages) {
    const hex = Buffer.from(encodeQdeviceMessage(message)).toString('hex');
    t.same(decode(hex), { ok: true, value: message });
  }
  t.end();
});

void t.test('an error reply has the same bytes as that of corosync-qnetd', (t) => {
  const refusal = encodeQdeviceMessage({ kind: 'server-error', seq: 2, error: 11 });
  t.equal(Buffer.from(refusal).toString('hex'), '00050000000e000000040000000200060002000b');
  t.end();
});

void t.test('a malformed message is rejected with the matching error code', (t) => {
  const rows: [why: string, hex: string, fault: { error: number; seq?: number }][] = [
    ['nobody knows message 99', '006300000000', { error: 4 }],
    ['the option is longer than the message', '000000000006000000040000', { error: 9 }],
    ['half a header', '0000000000020000', { error: 9 }],
    ['a number of three bytes', '00080000000700000003000001', { error: 9 }],
    [
      'a broken option behind the number',
      '000a0000000c' + '0000000400000003' + '00110000',
      { error: 9, seq: 3 },
    ],
    ['vote 9', '000e0000000500130001' + '09', { error: 9 }],
    ['a name that is not UTF-8', '000000000005000100' + '01ff', { error: 9 }],
    ['a ring number beyond 2^53', '000e00000010000d000c000000010020000000000001', { error: 9 }],
    ['a node without an id', '000a000000040011' + '0000', { error: 9 }],
    ['PREINIT without a cluster name', '0000000000080000000400000007', { error: 7, seq: 7 }],
  ];
  for (const [why, hex, fault] of rows) t.match(decode(hex), { ok: false, fault }, why);
  t.same(
    decode('000800000010' + '0000000400000001' + '00c80004ffffffff'),
    { ok: true, value: { kind: 'echo-request', seq: 1 } },
    'an unknown option is skipped',
  );
  t.end();
});

void t.test('a stream is split into messages regardless of chunk size', (t) => {
  const stream = bytes(RECORDED_SESSION.map(({ hex }) => hex).join(''));
  for (const size of [1, 5, 7, 64, stream.length]) {
    const reader = makeQdeviceFrameReader(MAX_BYTES);
    const frames: QdeviceFrame[] = [];
    for (let at = 0; at < stream.length; at += size) {
      frames.push(...readQdeviceFrames(reader, stream.subarray(at, at + size)));
    }
    t.equal(frames.length, RECORDED_SESSION.length, `in chunks of ${size} bytes`);
    t.same(
      frames.map((frame) =>
        frame.kind === 'message' ? Buffer.from(frame.body).toString('hex') : '',
      ),
      RECORDED_SESSION.map(({ hex }) => hex.slice(12)),
    );
  }
  t.end();
});

void t.test('an oversized message is skipped, and the next one is read', (t) => {
  const reader = makeQdeviceFrameReader(MAX_BYTES);
  const long = new Uint8Array(6 + 40000);
  long.set([0, 8, 0, 0, 0x9c, 0x40]);
  const next = bytes('0008000000080000000400000001');
  const frames = [
    ...readQdeviceFrames(reader, long.subarray(0, 30000)),
    ...readQdeviceFrames(reader, Buffer.concat([long.subarray(30000), next])),
  ];
  t.match(frames, [
    { kind: 'too-long', type: 8, length: 40000 },
    { kind: 'message', type: 8 },
  ]);
  t.end();
});
