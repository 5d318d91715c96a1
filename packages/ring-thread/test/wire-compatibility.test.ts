/**
 * Datagrams in the format of protocol 10. Clusters are upgraded one node at a time, so this release must read and
 * write them identically.
 */
import t from 'tap';
import { instant, milliseconds, nodeId } from '@holdfast/base';
import { type LinksEffect, links, stepLinks } from '@holdfast/links';
import { masterKey, datagramOpener, CRYPTO_OVERHEAD_BYTES } from '@holdfast/datagram-crypto';
import { decodeRingFrame, encodeRingFrame } from '@holdfast/totem';

const RING = { representative: 1, seq: 8 };

const FRAMES: readonly (readonly [string, Readonly<Record<string, unknown>>])[] = [
  [
    '48660202ab12cd3400000001000001a28359570000000000000000010000000000000000040000004d00020000000100000002000100000003',
    {
      kind: 'join',
      sender: 1,
      processors: [1, 2],
      failed: [3],
      ringSeq: 4,
      digest: 77,
      isLeaving: false,
    },
  ],
  [
    '48660202ab12cd3400000001000001a28359570000000000000000020100000000000000080000004d000100000002000100000001',
    { kind: 'join', processors: [2], failed: [1], ringSeq: 8, isLeaving: true },
  ],
  [
    '48660a03ab12cd3400000001000001a283595700000000000000000300000001000000000000000800000000000000010002000000010000000200010000000100000000000000040000000000000005000000000000000501',
    {
      kind: 'commit',
      ringId: RING,
      tokenSeq: 1,
      members: [1, 2],
      info: [{ aru: 5, settled: 5, hasAll: true }],
    },
  ],
  [
    '48660a01ab12cd3400000001000001a2835957000000000000000004000000010000000000000008000000000000000900000000000000030000000000000002000000020001000000020000010000000000000003',
    {
      kind: 'token',
      ringId: RING,
      tokenSeq: 9,
      seq: 3,
      aru: 2,
      aruOwner: 2,
      requests: [3],
      flow: 1,
      backlog: 2,
    },
  ],
  [
    '48660a00ab12cd3400000001000001a283595700000000000000000500000001000000000000000800000000000000030000000102000568656c6c6f',
    {
      kind: 'mcast',
      ringId: RING,
      seq: 3,
      originator: 1,
      isSafe: true,
      payload: new TextEncoder().encode('hello'),
    },
  ],
  [
    '48660204ab12cd3400000001000001a2835957000000000000000006000000010000000000000008',
    { kind: 'merge', sender: 1, ringId: RING },
  ],
  [
    '48660a05ab12cd3400000001000001a2835957000000000000000007000000010000000000000008',
    { kind: 'hold-cancel', sender: 1, ringId: RING },
  ],
];

const DATAGRAMS = {
  clear: [
    '5301000000000001000001a283595700000000000000000100000000030040c81c8000000000408f440000000000000000',
    '5301000000000001000001a28359570000000000000000020000000001003948660202ab12cd3400000001000001a28359570000000000000000010000000000000000040000004d00020000000100000002000100000003003548660202ab12cd3400000001000001a28359570000000000000000020100000000000000080000004d000100000002000100000001',
    '5301000000000001000001a28359570000000000000000030000000002000000010000000268616c66',
  ],
  sealed: [
    '5301950500000001000001a2835957000000000000000001213ce67eaa823dd78a5cf26c5010474e060d1df15559493c2eb02ca1358765d928040f742bf4fbbb36',
    '5301950500000001000001a28359570000000000000000026e3b5067868942d491292858c03340ae101e5782eaa82cb3331ce9889c47f19438fcecf2c6fa84f5607d91947217dc96af4d1d34b7527fcc5290e08acafcc953acc643f15ecf41e295ba1431102a60b14682b41ae0f868d292ae9ecaa02f9547435324e2bde759e7480db654f67bee96b1d8c7643affd1c8a2efe989d5f08cfa9bcdcf164e7ac4',
    '5301950500000001000001a2835957000000000000000003d30994b4539325ff12456dffa3ca882fdf945dc8575a58ae1cf413f177313d7c8d',
  ],
};

const bytes = (hex: string): Buffer => Buffer.from(hex, 'hex');

void t.test('ring frames are decoded and encoded as in the previous release', (t) => {
  for (const [hex, message] of FRAMES) {
    const frame = decodeRingFrame(bytes(hex));
    t.match(frame?.message, message);
    t.match(frame?.header, { cluster: 0xab12cd34, sender: 1, incarnation: 1_797_500_000_000 });
    if (frame !== undefined) t.equal(Buffer.from(encodeRingFrame(frame)).toString('hex'), hex);
  }
  t.end();
});

/** Returns the effects that these datagrams have on a receiving node. */
function heard(datagrams: readonly string[], isSealed: boolean): readonly LinksEffect[] {
  const [one, two] = [nodeId(1), nodeId(2)];
  const masters = isSealed ? [masterKey(Buffer.alloc(32, 7), 'ha')] : [];
  const from = datagramOpener({ self: two, peers: [one], masters });
  const pace = { pingIntervalMs: milliseconds(250), pingTimeoutMs: milliseconds(500) };
  const state = links(
    {
      peers: [one],
      links: [{ link: 0, priority: 1, pongCount: 2, ...pace }],
      mode: 'passive',
      datagramBytes: undefined,
      mtuIntervalMs: milliseconds(30_000),
      salt: 1,
      overheadBytes: CRYPTO_OVERHEAD_BYTES,
    },
    instant(0),
  );
  stepLinks(state, { kind: 'interface', link: 0, payloadBytes: 1472 }, instant(0));
  stepLinks(state, { kind: 'start' }, instant(0));
  return datagrams.flatMap((hex, at) => {
    const opened = from.open(bytes(hex));
    if (opened.kind === 'rejected') throw new Error(opened.why);
    return stepLinks(
      state,
      { ...opened, kind: 'datagram', link: 0, isProven: true },
      instant(20 + at),
    );
  });
}

void t.test('datagrams are accepted, answered and delivered, with or without encryption', (t) => {
  for (const [kind, datagrams] of Object.entries(DATAGRAMS)) {
    const effects = heard(datagrams, kind === 'sealed');
    t.ok(
      effects.some((effect) => effect.kind === 'transmit'),
      'the ping is answered',
    );
    const frames = effects.flatMap((effect) => (effect.kind === 'deliver' ? [effect.bytes] : []));
    t.same(
      frames.map((frame) => Buffer.from(frame).toString('hex')),
      FRAMES.slice(0, 2).map(([hex]) => hex),
    );
  }
  t.end();
});
