/** The two authenticated ciphers, and a benchmark that picks the faster one for this host. */
import { createCipheriv, createDecipheriv, createSecretKey, type KeyObject } from 'node:crypto';
import { performance } from 'node:perf_hooks';
import { type CipherName, TAG_BYTES } from './header.ts';

const NONCE_BYTES = 12;
const OPTIONS = { authTagLength: TAG_BYTES } as const;

/** The parameters for encrypting one datagram. */
type Sealing = {
  readonly cipher: CipherName;
  readonly key: KeyObject;
  readonly counter: number;
  /** Additional data, which is authenticated but not encrypted. */
  readonly additional: Buffer;
};

type Sealed = { readonly text: Buffer; readonly tag: Buffer };

export function encryptDatagram(
  { cipher, key, counter, additional }: Sealing,
  plain: Uint8Array,
): Sealed {
  const machine = createCipheriv(nameOf(cipher), key, nonceOf(counter), OPTIONS);
  machine.setAAD(additional, { plaintextLength: plain.length });
  const text = machine.update(plain);
  machine.final();
  return { text, tag: machine.getAuthTag() };
}

/** Returns the plaintext, or undefined if the tag does not match, in which case none of the data may be used. */
export function decryptDatagram(
  { cipher, key, counter, additional }: Sealing,
  text: Uint8Array,
  tag: Uint8Array,
): Buffer | undefined {
  const machine = createDecipheriv(nameOf(cipher), key, nonceOf(counter), OPTIONS);
  machine.setAAD(additional, { plaintextLength: text.length });
  machine.setAuthTag(tag);
  const plain = machine.update(text);
  try {
    machine.final();
    return plain;
  } catch {
    return undefined;
  }
}

/** Node.js has separate types for the two cipher names, although the calls are identical. */
function nameOf(cipher: CipherName): 'aes-256-gcm' {
  return cipher as 'aes-256-gcm';
}

/** Reused for every datagram; the ciphers copy it immediately. */
const nonce = Buffer.alloc(NONCE_BYTES);

/**
 * Returns the nonce, which is the counter. Each key belongs to one incarnation of one sender, so no nonce is reused
 * with a key.
 */
function nonceOf(counter: number): Buffer {
  nonce.writeUInt32BE(Math.floor(counter / 2 ** 32), 4);
  nonce.writeUInt32BE(counter % 2 ** 32, 8);
  return nonce;
}

const ROUNDS = 20;
const DATAGRAMS_PER_ROUND = 5;
/** With small datagrams, the overhead of the calls would hide the difference between the ciphers. */
const TRIAL_BYTES = 8000;
/**
 * ChaCha20 is chosen only if it is clearly faster; otherwise measurement noise would cause identical hosts to choose
 * different ciphers.
 */
const CLEARLY = 0.8;

/**
 * Returns AES-256-GCM, unless this host lacks AES instructions and ChaCha20 is faster. The ciphers take turns, because
 * the first calls of a thread are slow with either.
 */
export function fasterCipher(measureMs = measureRound): CipherName {
  let aesMs = Infinity;
  let chachaMs = Infinity;
  for (let round = 0; round < ROUNDS; round += 1) {
    aesMs = Math.min(aesMs, measureMs('aes-256-gcm'));
    chachaMs = Math.min(chachaMs, measureMs('chacha20-poly1305'));
  }
  return chachaMs < aesMs * CLEARLY ? 'chacha20-poly1305' : 'aes-256-gcm';
}

/** Returns the time to encrypt a few datagrams, in milliseconds. */
function measureRound(cipher: CipherName): number {
  const key = createSecretKey(Buffer.alloc(32));
  const plain = Buffer.alloc(TRIAL_BYTES);
  const start = performance.now();
  for (let counter = 1; counter <= DATAGRAMS_PER_ROUND; counter += 1)
    encryptDatagram({ cipher, key, counter, additional: plain.subarray(0, 28) }, plain);
  return performance.now() - start;
}
