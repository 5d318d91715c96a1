/**
 * Feeds random and mutated datagrams to every layer that parses them: encryption, links and the ring. The mutations
 * flip bits in real traffic, and truncate, duplicate and splice it. No layer may throw or leak memory (T9.48 of
 * docs/internals/spec/totem-quorum.md).
 */
import { randomBytes } from 'node:crypto';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { instant, milliseconds, nodeId, type Prng, prng } from '@holdfast/base';
import { links, stepLinks } from '@holdfast/links';
import {
  masterKey,
  datagramOpener,
  CRYPTO_OVERHEAD_BYTES,
  datagramSealer,
} from '@holdfast/datagram-crypto';
import { decodeRingFrame, ring, type RingInput, totemTimeouts, stepRing } from '@holdfast/totem';

export type Fuzzed = {
  readonly reader: string;
  readonly datagrams: number;
  /** Number of datagrams accepted as valid. */
  readonly taken: number;
  /** Heap growth between the first tenth of the run and its end, measured after garbage collection. */
  readonly grownBytes: number;
};

/** Processes one datagram and returns true if it was accepted as valid. */
type Read = (bytes: Buffer, count: number) => boolean;
type Reader = {
  readonly name: string;
  readonly corpus: readonly Uint8Array[];
  readonly read: Read;
};

const ONE = nodeId(1);
const TWO = nodeId(2);
const NODES = [ONE, TWO];
const TIMES = totemTimeouts({ tokenMs: 200, nodeCount: 2 });

export function fuzzAll(datagrams: number, seed: number): readonly Fuzzed[] {
  const frames = ringTraffic();
  const readers = [sealed(frames), clear(frames), linked(frames), ringing(frames)];
  return readers.map((reader) => fuzz(reader, datagrams, prng(seed)));
}

function fuzz({ name, corpus, read }: Reader, datagrams: number, dice: Prng): Fuzzed {
  let taken = 0;
  let before = 0;
  for (let count = 0; count < datagrams; count += 1) {
    if (count === Math.floor(datagrams / 10)) before = heapBytes();
    if (read(mutate(dice, corpus), count)) taken += 1;
  }
  return { reader: name, datagrams, taken, grownBytes: heapBytes() - before };
}

function heapBytes(): number {
  setFlagsFromString('--expose-gc');
  (runInNewContext('gc') as () => void)();
  return process.memoryUsage().heapUsed;
}

function mutate(dice: Prng, corpus: readonly Uint8Array[]): Buffer {
  const pick = (): Uint8Array => corpus[dice.below(corpus.length)] ?? new Uint8Array(0);
  if (dice.chance(1, 5)) return randomBytes(dice.below(200));
  let bytes = Buffer.from(pick());
  if (dice.chance(1, 10)) bytes = Buffer.concat([bytes.subarray(0, dice.below(100)), pick()]);
  for (let flips = dice.below(5); flips > 0 && bytes.length > 0; flips -= 1) {
    const at = dice.below(bytes.length);
    bytes[at] = dice.chance(1, 2) ? (bytes[at] ?? 0) ^ (1 << dice.below(8)) : dice.below(256);
  }
  return dice.chance(1, 8) ? bytes.subarray(0, dice.below(bytes.length + 1)) : bytes;
}

/** Returns the frames of two members that form a ring and exchange messages. */
function ringTraffic(): readonly Uint8Array[] {
  const states = NODES.map((self) =>
    ring({ ...TIMES, self, nodes: NODES, clusterName: 'fuzz' }, 0, 1, instant(0)),
  );
  const sent: { readonly to: number; readonly bytes: Uint8Array }[] = [];
  const feed = (index: number, input: RingInput, atMs: number): void => {
    const state = states[index];
    if (state === undefined) return;
    for (const effect of stepRing(state, input, instant(atMs)))
      if (effect.kind === 'send') sent.push({ to: 1 - index, bytes: effect.bytes });
  };
  for (const index of [0, 1]) feed(index, { kind: 'start' }, 0);
  for (let at = 0; at < 600; at += 1) {
    const next = sent[at];
    if (next !== undefined) feed(next.to, { kind: 'datagram', bytes: next.bytes }, at);
    for (const index of [0, 1]) feed(index, { kind: 'tick' }, at);
    const payload = new Uint8Array(at % 50 === 0 ? 9000 : 40);
    if (at % 5 === 0) feed(at % 2, { kind: 'multicast', payload }, at);
  }
  return sent.map(({ bytes }) => bytes);
}

function sealed(frames: readonly Uint8Array[]): Reader {
  return sealing('sealing', masterKey(randomBytes(64), 'fuzz'), frames);
}

function clear(frames: readonly Uint8Array[]): Reader {
  return sealing('sealing, off', undefined, frames);
}

function sealing(
  name: string,
  master: ReturnType<typeof masterKey> | undefined,
  frames: readonly Uint8Array[],
): Reader {
  const from = datagramSealer({ self: TWO, epoch: 5, cipher: 'aes-256-gcm', master });
  const at = datagramOpener({
    self: ONE,
    peers: [TWO],
    masters: master === undefined ? [] : [master],
  });
  const corpus = frames.map((frame, index) =>
    Buffer.from(from.seal(frame, index % 2 === 0 ? ONE : 'all')),
  );
  return { name, corpus, read: (bytes) => at.open(bytes).kind === 'opened' };
}

/** Fuzzes the plaintext of datagrams: the pings, bundles and fragments exchanged by two links state machines. */
function linked(frames: readonly Uint8Array[]): Reader {
  const make = (self: typeof ONE): ReturnType<typeof links> => {
    const link = { link: 0, priority: 1, pongCount: 1 };
    const pings = { pingIntervalMs: milliseconds(100), pingTimeoutMs: milliseconds(400) };
    return links(
      {
        peers: NODES.filter((id) => id !== self),
        links: [{ ...link, ...pings }],
        mode: 'passive',
        datagramBytes: 1400,
        mtuIntervalMs: milliseconds(30_000),
        salt: self,
        overheadBytes: CRYPTO_OVERHEAD_BYTES,
      },
      instant(0),
    );
  };
  const states = NODES.map(make);
  const corpus: Uint8Array[] = [];
  const feed = (index: number, input: Parameters<typeof stepLinks>[1], atMs: number): boolean => {
    const state = states[index];
    if (state === undefined) return false;
    const effects = stepLinks(state, input, instant(atMs));
    for (const effect of effects)
      if (effect.kind === 'transmit' && corpus.length < 2000) corpus.push(effect.plain.slice());
    return effects.some(({ kind }) => kind === 'deliver');
  };
  const heard = (plain: Uint8Array, counter: number) =>
    ({ kind: 'datagram', link: 0, epoch: 5, counter, isProven: true, plain }) as const;
  for (const index of [0, 1]) {
    feed(index, { kind: 'interface', link: 0, payloadBytes: 1472 }, 0);
    feed(index, { kind: 'start' }, 0);
  }
  for (let at = 0; at < 400; at += 1) {
    const plain = corpus[at];
    if (plain !== undefined)
      for (const [index, sender] of [
        [0, TWO],
        [1, ONE],
      ] as const)
        feed(index, { ...heard(plain, at + 1), sender }, at);
    const to = 'all' as const;
    feed(
      at % 2,
      { kind: 'frames', frames: frames.slice(at, at + 3).map((bytes) => ({ to, bytes })) },
      at,
    );
  }
  const read: Read = (bytes, count) => {
    const atMs = 400 + count / 100;
    if (count % 1000 === 0) feed(0, { kind: 'tick' }, atMs);
    return feed(0, { ...heard(bytes, 1000 + count), sender: TWO }, atMs);
  };
  return { name: 'links', corpus, read };
}

/**
 * Offsets in a frame of the sender identification, which follows the version and kind, and of the low 32 bits of the
 * counter.
 */
const SENDER_AT = 4;
const COUNT_AT = 24;
const HEADER_BYTES = 28;

function ringing(corpus: readonly Uint8Array[]): Reader {
  const state = ring({ ...TIMES, self: ONE, nodes: NODES, clusterName: 'fuzz' }, 0, 1, instant(0));
  stepRing(state, { kind: 'start' }, instant(0));
  const genuine = corpus.find((bytes) => decodeRingFrame(bytes)?.header.sender === TWO);
  const read: Read = (bytes, count) => {
    const now = instant(count / 100);
    if (count % 100 === 0) stepRing(state, { kind: 'tick' }, now);
    // Make the datagram look new and from the peer's current incarnation. Otherwise it would be dropped before its
    // body is parsed.
    if (genuine !== undefined && bytes.length >= HEADER_BYTES) {
      bytes.set(genuine.subarray(SENDER_AT, COUNT_AT), SENDER_AT);
      bytes.writeUInt32BE(10_000 + count, COUNT_AT);
    }
    const { garbage, foreign, stale, replayed } = state.counters;
    stepRing(state, { kind: 'datagram', bytes }, now);
    const after = state.counters;
    return (
      garbage + foreign + stale + replayed ===
      after.garbage + after.foreign + after.stale + after.replayed
    );
  };
  return { name: 'ring', corpus, read };
}
