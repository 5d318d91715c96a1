/** Decodes a file as text, decompressing it if necessary. */
import { gunzipSync } from 'node:zlib';
import { decodeTextFile } from '@holdfast/base/encoding';
import bzip from 'seek-bzip';
import { errorMessage, fail, type Result } from '@holdfast/base';
import { LARGE_FILE_BYTES_MAX } from '@holdfast/base/input-files';

/** Returns the text. gzip and bzip2 data are detected by their magic bytes. */
export function decompressText(
  bytes: Uint8Array,
  bytesMax = LARGE_FILE_BYTES_MAX,
): Result<string, string> {
  let unpacked: Uint8Array;
  try {
    unpacked = unpack(bytes, bytesMax);
  } catch (cause) {
    return fail(`cannot be decompressed: ${errorMessage(cause)}`);
  }
  return decodeTextFile(unpacked);
}

function unpack(bytes: Uint8Array, bytesMax: number): Uint8Array {
  if (bytes[0] === 0x1f && bytes[1] === 0x8b) {
    return gunzipSync(bytes, { maxOutputLength: bytesMax });
  }
  const isBzip = bytes[0] === 0x42 && bytes[1] === 0x5a && bytes[2] === 0x68;
  return isBzip ? unpackBzip(bytes, bytesMax) : bytes;
}

function unpackBzip(bytes: Uint8Array, bytesMax: number): Uint8Array {
  let unpacked = new Uint8Array(64 * 1024);
  let length = 0;
  bzip.decode(bytes, {
    writeByte: (byte) => {
      if (length === bytesMax) throw new Error(`the decompressed data exceeds ${bytesMax} bytes`);
      if (length === unpacked.length) {
        const wider = new Uint8Array(length * 2);
        wider.set(unpacked);
        unpacked = wider;
      }
      unpacked[length] = byte;
      length += 1;
    },
  });
  return unpacked.subarray(0, length);
}
