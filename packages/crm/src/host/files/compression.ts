/** Compresses what one node sends to another, because the daemons spend much more time on a byte than Brotli does. */
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import { errorMessage, fail, ok, type Result } from '@holdfast/base';

/** This quality is several times as fast as gzip's lowest, especially for data that is compressed already. */
const FAST = {
  params: { [constants.BROTLI_PARAM_QUALITY]: 1, [constants.BROTLI_PARAM_LGWIN]: 18 },
  chunkSize: 2 ** 16,
};

/** One chunk holds a piece of an archive, which then need not be copied. The limit exceeds the largest archive, list or baseline. */
const EXPANDING = { chunkSize: 5 * 2 ** 20, maxOutputLength: 512 * 2 ** 20 };

/** This line precedes compressed bytes. No request, list, text in Base64 or tar file of 0.6.0 begins like it. */
const HEADER = /^\{"brotliBytes":(\d+)\}\n/;

function headerOf(bytes: Buffer): RegExpExecArray | null {
  return HEADER.exec(bytes.toString('latin1', 0, 32));
}

/** Returns the whole length of the compressed message that has this beginning, or undefined for other bytes. */
export function compressedLength(head: Buffer): number | undefined {
  const header = headerOf(head);
  return header === null ? undefined : header[0].length + Number(header[1]);
}

export function compress(bytes: Buffer): Buffer {
  const compressed = brotliCompressSync(bytes, FAST);
  return Buffer.concat([Buffer.from(`{"brotliBytes":${compressed.length}}\n`), compressed]);
}

/** Returns uncompressed bytes as they are. */
export function expand(bytes: Buffer): Result<Buffer, string> {
  const header = headerOf(bytes);
  if (header === null) return ok(bytes);
  try {
    const compressed = bytes.subarray(header[0].length);
    return ok(brotliDecompressSync(compressed, EXPANDING));
  } catch (cause) {
    return fail(`the transfer is damaged (${errorMessage(cause)})`);
  }
}
