/** Compresses what one node sends to another, because the daemons spend much more time on a byte than zlib does. */
import { gunzipSync, gzipSync } from 'node:zlib';
import { errorMessage, fail, ok, type Result } from '@holdfast/base';

export const FAST_GZIP = { level: 1 } as const;

/** The largest archive, list or baseline is smaller. */
const EXPANDED_BYTES_MAX = 512 * 2 ** 20;

/** No request, list, text in Base64, baseline or tar file begins with gzip's signature. */
export function isCompressed(bytes: Buffer): boolean {
  return bytes[0] === 0x1f && bytes[1] === 0x8b;
}

export function compress(bytes: Buffer): Buffer {
  return gzipSync(bytes, FAST_GZIP);
}

/** Returns uncompressed bytes as they are. */
export function expand(bytes: Buffer): Result<Buffer, string> {
  if (!isCompressed(bytes)) return ok(bytes);
  try {
    return ok(gunzipSync(bytes, { maxOutputLength: EXPANDED_BYTES_MAX }));
  } catch (cause) {
    return fail(`the transfer is damaged (${errorMessage(cause)})`);
  }
}
