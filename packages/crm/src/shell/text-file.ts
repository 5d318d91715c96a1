/** The bytes of a file as text, packed or not. */
import { gunzipSync } from 'node:zlib';
import bzip from 'seek-bzip';
import { decodeTextFile, errorMessage, fail, type Result } from '@holdfast/base';

/** More than any CIB has, in bytes: a small file may pretend to be endless. */
const UNPACKED_MAX = 256 * 1024 * 1024;

/** gzip and bzip2 are known by how they begin. */
export function decompressText(bytes: Uint8Array): Result<string, string> {
  let unpacked: Uint8Array;
  try {
    unpacked = unpack(bytes);
  } catch (cause) {
    return fail(`cannot be decompressed: ${errorMessage(cause)}`);
  }
  return decodeTextFile(unpacked);
}

function unpack(bytes: Uint8Array): Uint8Array {
  if (bytes[0] === 0x1f && bytes[1] === 0x8b) {
    return gunzipSync(bytes, { maxOutputLength: UNPACKED_MAX });
  }
  const isBzip = bytes[0] === 0x42 && bytes[1] === 0x5a && bytes[2] === 0x68;
  return isBzip ? unpackBzip(bytes) : bytes;
}

function unpackBzip(bytes: Uint8Array): Uint8Array {
  let unpacked = new Uint8Array(64 * 1024);
  let length = 0;
  bzip.decode(bytes, {
    writeByte: (byte) => {
      if (length === UNPACKED_MAX)
        throw new Error(`the decompressed data exceeds ${UNPACKED_MAX} bytes`);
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
