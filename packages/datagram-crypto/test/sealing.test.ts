/**
 * Tests datagram encryption. A valid datagram is decrypted once; any other is dropped and counted, and changes no
 * state.
 */
import { hkdfSync, randomBytes } from 'node:crypto';
import t from 'tap';
import { type NodeId, nodeId } from '@holdfast/base';
import { filterHash } from '#src/filter.js';
import { datagramKey } from '#src/keys.js';
import {
  type CipherName,
  fasterCipher,
  masterKey,
  type MasterKey,
  datagramOpener,
  type SealedDatagramOpener,
  CRYPTO_OVERHEAD_BYTES,
  datagramSealer,
  type DatagramSealer,
} from '@holdfast/datagram-crypto';

const ONE = nodeId(1);
const TWO = nodeId(2);
const THREE = nodeId(3);
const KEY = masterKey(randomBytes(256), 'ha');
const text = (plain: Uint8Array): string => Buffer.from(plain).toString('utf8');
const bytes = (words: string): Buffer => Buffer.from(words, 'utf8');

function sender(options: {
  readonly self?: NodeId;
  readonly epoch?: number;
  readonly cipher?: CipherName;
  readonly master?: MasterKey | undefined;
}): DatagramSealer {
  return datagramSealer({ self: ONE, epoch: 1000, cipher: 'aes-256-gcm', master: KEY, ...options });
}

function receiver(self = TWO, masters: readonly MasterKey[] = [KEY]): SealedDatagramOpener {
  return datagramOpener({ self, peers: [ONE, TWO, THREE].filter((id) => id !== self), masters });
}

/** Returns the plaintext of the datagram, or the reason why it was rejected. */
function verdict(at: SealedDatagramOpener, datagram: Buffer): string {
  const opened = at.open(datagram);
  return opened.kind === 'rejected' ? opened.why : text(opened.plain);
}

void t.test('an encrypted datagram is accepted only by its recipients, and only once', (t) => {
  for (const cipher of ['aes-256-gcm', 'chacha20-poly1305'] as const) {
    const from = sender({ cipher });
    const [two, three] = [receiver(TWO), receiver(THREE)];
    const toAll = from.seal(bytes('to all'), 'all');
    t.equal(toAll.length, 'to all'.length + CRYPTO_OVERHEAD_BYTES);
    t.notOk(toAll.includes('to all'), 'the datagram does not contain the plaintext');
    t.equal(verdict(two, toAll), 'to all');
    t.equal(verdict(three, toAll), 'to all');
    t.equal(verdict(two, toAll), 'replayed');
    const toTwo = from.seal(bytes('the token'), TWO);
    t.equal(verdict(three, toTwo), 'forged', 'a datagram for another node is rejected');
    t.equal(verdict(two, toTwo), 'the token');
  }
  t.end();
});

void t.test('every byte is authenticated', (t) => {
  const datagram = sender({}).seal(bytes('shoot node two'), 'all');
  for (let at = 0; at < datagram.length; at += 1) {
    const changed = Buffer.from(datagram);
    changed[at] = (changed[at] ?? 0) ^ 1;
    t.equal(receiver().open(changed).kind, 'rejected', `byte ${at}`);
  }
  for (let length = 0; length < datagram.length; length += 1)
    t.equal(
      receiver().open(datagram.subarray(0, length)).kind,
      'rejected',
      `truncated to ${length} bytes`,
    );
  t.end();
});

void t.test('invalid datagrams are rejected with the correct reason', (t) => {
  const other = masterKey(randomBytes(256), 'ha');
  const named = masterKey(bytes('the same bytes, but the name differs'), 'ha');
  const renamed = masterKey(bytes('the same bytes, but the name differs'), 'hb');
  t.not(named.fingerprint, renamed.fingerprint, 'the key depends on the cluster name');
  const at = receiver();
  const rows: readonly (readonly [string, Buffer, string])[] = [
    ['noise', randomBytes(100).fill(0x11, 0, 1), 'garbage'],
    ['nothing', Buffer.alloc(0), 'garbage'],
    ['a node of no list', sender({ self: nodeId(9) }).seal(bytes('x'), 'all'), 'unlisted'],
    ['our own', sender({ self: TWO }).seal(bytes('x'), 'all'), 'reflected'],
    ['clear', sender({ master: undefined }).seal(bytes('x'), 'all'), 'otherMode'],
  ];
  for (const [why, datagram, expected] of rows) t.equal(verdict(at, datagram), expected, why);
  const strange = verdict(at, sender({ master: other }).seal(bytes('x'), 'all'));
  t.ok(strange === 'otherKey' || strange === 'forged', 'encrypted with another key');
  t.equal(verdict(receiver(TWO, []), sender({}).seal(bytes('x'), 'all')), 'otherMode');
  t.match(at.counters(), { opened: 0, garbage: 2, unlisted: 1, reflected: 1, otherMode: 1 });
  t.end();
});

void t.test('an old incarnation is rejected only after a newer one is confirmed', (t) => {
  const at = receiver();
  const [old, young] = [sender({ epoch: 1 }), sender({ epoch: 2 })];
  t.match(at.open(old.seal(bytes('a'), 'all')), { isProven: false });
  at.confirmSender(ONE, 1, 1);
  t.match(at.open(old.seal(bytes('b'), 'all')), { isProven: true });
  t.match(at.open(young.seal(bytes('c'), 'all')), { isProven: false }, 'a candidate');
  t.match(
    at.open(old.seal(bytes('d'), 'all')),
    { isProven: true },
    'a candidate does not invalidate the old incarnation',
  );
  const answer = at.open(young.seal(bytes('e'), 'all'));
  t.match(answer, { isProven: false, epoch: 2, counter: 2 });
  at.confirmSender(ONE, 2, 2);
  t.equal(verdict(at, old.seal(bytes('f'), 'all')), 'stale');
  t.match(at.open(young.seal(bytes('g'), 'all')), { isProven: true });
  t.end();
});

void t.test(
  'an incarnation with a lower epoch is accepted once the current one is unreachable',
  (t) => {
    const at = receiver();
    const [ahead, right] = [sender({ epoch: 9000 }), sender({ epoch: 5 })];
    at.open(ahead.seal(bytes('a'), 'all'));
    at.confirmSender(ONE, 9000, 1);
    t.match(at.open(right.seal(bytes('b'), 'all')), {
      kind: 'rejected',
      why: 'stale',
      sender: ONE,
    });
    at.distrustUnreachable(new Set([THREE]));
    t.match(
      at.open(ahead.seal(bytes('c'), 'all')),
      { isProven: true },
      'the current incarnation was reachable after all',
    );
    t.equal(verdict(at, right.seal(bytes('d'), 'all')), 'stale');
    at.distrustUnreachable(new Set([THREE]));
    t.match(
      at.open(right.seal(bytes('e'), 'all')),
      { isProven: false },
      'the lower epoch must be confirmed like any other',
    );
    at.confirmSender(ONE, 5, 3);
    t.match(at.open(right.seal(bytes('f'), 'all')), { isProven: true });
    t.match(
      at.open(ahead.seal(bytes('g'), 'all')),
      { isProven: false },
      'the previous incarnation is no longer trusted',
    );
    t.end();
  },
);

void t.test('datagrams captured before the receiver restarts cannot be replayed afterward', (t) => {
  const from = sender({});
  const recorded = Array.from({ length: 10 }, (_, index) => from.seal(bytes(`r${index}`), 'all'));
  const again = receiver();
  for (const datagram of recorded.slice(0, 3)) t.match(again.open(datagram), { isProven: false });
  t.match(again.open(from.seal(bytes('the answer'), TWO)), { counter: 11 });
  again.confirmSender(ONE, 1000, 11);
  for (const datagram of recorded) t.equal(verdict(again, datagram), 'replayed');
  t.match(again.open(from.seal(bytes('new'), 'all')), { isProven: true });
  t.end();
});

void t.test('keys are derived per RFC 5869 and differ by incarnation, sender and cipher', (t) => {
  const secret = randomBytes(64);
  const use = { cipher: 'aes-256-gcm', sender: 7, epoch: 1234567890123, counter: 1 } as const;
  const master = masterKey(secret, 'ha');
  const info = Buffer.alloc(29);
  info.write('pkt\x01', 'latin1');
  info.writeUInt32BE(master.fingerprint, 4);
  info.writeUInt32BE(7, 8);
  info.writeBigUInt64BE(1234567890123n, 12);
  const expected = Buffer.from(hkdfSync('sha256', secret, 'holdfast datagram v1\0ha', info, 32));
  t.same(datagramKey(master, use).export(), expected);
  const keys = [
    use,
    { ...use, sender: 8 },
    { ...use, epoch: use.epoch + 1 },
    { ...use, cipher: 'chacha20-poly1305' } as const,
    { ...use, counter: 2 ** 32 },
  ].map((each) => datagramKey(master, each).export().toString('hex'));
  t.equal(new Set(keys).size, keys.length);
  t.end();
});

void t.test('the choice of the cipher does not depend on warm-up', (t) => {
  const choose = (aesMs: number, chachaMs: number) => {
    let calls = 0;
    return fasterCipher((cipher) => {
      calls += 1;
      return (cipher === 'aes-256-gcm' ? aesMs : chachaMs) + 40 / calls;
    });
  };
  t.equal(choose(1, 1.2), 'aes-256-gcm', 'with AES instructions');
  t.equal(choose(1, 0.9), 'aes-256-gcm', 'if the difference is small');
  t.equal(choose(3, 1), 'chacha20-poly1305', 'without AES instructions');
  t.ok(['aes-256-gcm', 'chacha20-poly1305'].includes(fasterCipher()), 'on this host');
  t.end();
});

void t.test('both keys are accepted during key rotation, and only one before and after', (t) => {
  const next = masterKey(randomBytes(256), 'ha');
  const [from, at] = [sender({}), receiver()];
  t.equal(verdict(at, from.seal(bytes('old'), 'all')), 'old');
  at.accept([KEY, next]);
  from.useKey(next);
  const inFlight = sender({ self: THREE }).seal(bytes('still old'), 'all');
  t.equal(verdict(at, from.seal(bytes('new'), 'all')), 'new');
  t.equal(verdict(at, inFlight), 'still old');
  at.accept([next]);
  t.equal(verdict(at, from.seal(bytes('new again'), 'all')), 'new again');
  const late = at.open(sender({ self: THREE, epoch: 5 }).seal(bytes('late'), 'all'));
  t.equal(late.kind, 'rejected');
  t.end();
});

void t.test('the filter hash matches the published HalfSipHash-2-4 test vectors', (t) => {
  // The key is 00 01 … 07. The messages are 0, 4, 8 … bytes long, and their bytes count up from 00.
  const key = [0x03020100, 0x07060504] as const;
  const message = Buffer.from(Array.from({ length: 64 }, (_, index) => index));
  const published: Readonly<Record<number, string>> = {
    0: 'a9359f5b',
    4: '2a6e4689',
    8: 'd0b8848f',
    12: '57f0872f',
    16: 'd9b5ac84',
    20: 'e34d1045',
    24: '27400c63',
  };
  for (const [length, expected] of Object.entries(published)) {
    const found = Buffer.alloc(4);
    found.writeUInt32LE(filterHash(key, message, Number(length)));
    t.equal(found.toString('hex'), expected, `${length} bytes`);
  }
  t.end();
});

void t.test('a flood of forged datagrams leaves no state behind', (t) => {
  const at = receiver();
  const real = sender({});
  at.open(real.seal(bytes('a'), 'all'));
  at.confirmSender(ONE, 1000, 1);
  const forger = sender({ master: masterKey(randomBytes(256), 'ha'), epoch: 1000 });
  for (let count = 0; count < 20_000; count += 1) {
    const datagram = forger.seal(bytes('x'), 'all');
    datagram[2] = KEY.keyId;
    datagram.writeUInt32BE(1001 + count, 12);
    at.open(datagram);
  }
  t.equal(at.counters().forged, 20_000);
  t.equal(verdict(at, real.seal(bytes('b'), 'all')), 'b', 'the real sender is still accepted');
  t.end();
});
