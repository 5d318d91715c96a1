/**
 * Checksums. Apart from the clock, this is the only file in the pure packages that uses a `node:` module. The module
 * is loaded on first use, because it takes as long to load as the whole `crm` shell.
 */
import type * as Crypto from 'node:crypto';

function hash(algorithm: string, text: string): string {
  const { hash: digest }: typeof Crypto = process.getBuiltinModule('node:crypto');
  return digest(algorithm, text);
}

/** Returns the SHA-256 digest of the UTF-8 encoding of `text`, as 64 hex digits. */
export function sha256(text: string): string {
  return hash('sha256', text);
}

/** Returns the MD5 digest as 32 hex digits. It is used only for compatibility (operation digests), not for security. */
export function md5(text: string): string {
  return hash('md5', text);
}
