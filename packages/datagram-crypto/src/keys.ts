/**
 * Key derivation (HKDF, RFC 5869, with SHA-256). A master key is derived from the key file. A separate key for each
 * incarnation of each sender is then derived from the master key, so that no nonce is ever reused with a key, even
 * after restarts.
 */
import { createHmac, createSecretKey, type KeyObject } from 'node:crypto';
import type { FilterKey } from './filter.ts';
import type { CipherName } from './header.ts';

const LABEL = 'holdfast datagram v1';
/** Number of datagrams after which an incarnation switches to its next key (a 32-bit counter range). */
const GENERATION = 2 ** 32;

export type MasterKey = {
  /** 32 bits derived from the key, which identify it without revealing it. */
  readonly fingerprint: number;
  /** The lowest byte of the fingerprint, as sent in the header. */
  readonly keyId: number;
  readonly secret: KeyObject;
  /** The key of the filter that is checked before decryption. */
  readonly filter: FilterKey;
};

/** Derives a cluster's master key from the key file's bytes and the cluster name. */
export function masterKey(bytes: Uint8Array, clusterName: string): MasterKey {
  // HKDF-Extract is one HMAC with the salt as its key.
  const extracted = createHmac('sha256', `${LABEL}\0${clusterName}`).update(bytes).digest();
  const fingerprint = expand(createSecretKey(extracted), Buffer.from('fingerprint'))
    .export()
    .readUInt32BE(0);
  const secret = createSecretKey(extracted);
  const filter = expand(secret, Buffer.from('filter')).export();
  const words = [filter.readInt32LE(0), filter.readInt32LE(4)] as const;
  return { fingerprint, keyId: fingerprint & 0xff, secret, filter: words };
}

/** The values that select a datagram's key. */
export type KeyUse = {
  readonly cipher: CipherName;
  readonly sender: number;
  readonly epoch: number;
  readonly counter: number;
};

/** Derives the key for one incarnation of a sender. The key changes every 2^32 datagrams. Costs one HMAC. */
export function datagramKey(master: MasterKey, use: KeyUse): KeyObject {
  const info = Buffer.alloc(29);
  info.write('pkt', 0, 'latin1');
  info[3] = use.cipher === 'aes-256-gcm' ? 1 : 2;
  info.writeUInt32BE(master.fingerprint, 4);
  info.writeUInt32BE(use.sender, 8);
  info.writeBigUInt64BE(BigInt(use.epoch), 12);
  info.writeUInt32BE(keyGenerationOf(use.counter), 20);
  return expand(master.secret, info);
}

export function keyGenerationOf(counter: number): number {
  return Math.floor(counter / GENERATION);
}

/** HKDF-Expand to 32 bytes, which takes a single block. */
function expand(secret: KeyObject, info: Buffer): KeyObject {
  const block = createHmac('sha256', secret)
    .update(info)
    .update(Buffer.from([1]))
    .digest();
  return createSecretKey(block);
}
