/**
 * The ciphers and hashes that IPMI uses. This is the only file in the package's pure part that imports a `node:`
 * module.
 */
import {
  createCipheriv,
  createDecipheriv,
  createHash,
  createHmac,
  timingSafeEqual,
} from 'node:crypto';
import { concat } from './bytes.ts';

export type HashAlgorithm = 'sha1' | 'md5' | 'sha256';

export function hmac(
  hash: HashAlgorithm,
  key: Uint8Array,
  ...data: readonly Uint8Array[]
): Uint8Array {
  return createHmac(hash, key)
    .update(concat(...data))
    .digest();
}

export function ipmiMd5(...data: readonly Uint8Array[]): Uint8Array {
  return createHash('md5')
    .update(concat(...data))
    .digest();
}

/**
 * Encrypts with AES-128-CBC without adding padding. `plain` must consist of whole 16-byte blocks; `key` and `iv` are
 * 16 bytes.
 */
export function aesEncrypt(key: Uint8Array, iv: Uint8Array, plain: Uint8Array): Uint8Array {
  const cipher = createCipheriv('aes-128-cbc', key, iv).setAutoPadding(false);
  return concat(cipher.update(plain), cipher.final());
}

export function aesDecrypt(key: Uint8Array, iv: Uint8Array, sealed: Uint8Array): Uint8Array {
  const decipher = createDecipheriv('aes-128-cbc', key, iv).setAutoPadding(false);
  return concat(decipher.update(sealed), decipher.final());
}

/** Compares in constant time, regardless of where two values of equal length differ. */
export function isEqualConstantTime(one: Uint8Array, other: Uint8Array): boolean {
  return one.length === other.length && timingSafeEqual(one, other);
}
