/** Reads files up to a size limit. The limit also holds for pipes and devices, whose size is not known in advance. */
import { open } from 'node:fs/promises';
import { decodeTextFile } from './encoding.ts';

const MIB = 1024 * 1024;

/** The limit for a file of settings. */
export const SMALL_FILE_BYTES_MAX = MIB;
/** The limit for other files. It exceeds the size of any real CIB. */
export const LARGE_FILE_BYTES_MAX = 256 * MIB;

export async function readLimitedStream(
  stream: AsyncIterable<Uint8Array | string>,
  bytesMax: number,
): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of stream) {
    length += Buffer.byteLength(chunk);
    checkSize(length, bytesMax);
    chunks.push(typeof chunk === 'string' ? Buffer.from(chunk) : chunk);
  }
  return Buffer.concat(chunks);
}

export async function readLimitedFile(path: string, bytesMax: number): Promise<Buffer> {
  const file = await open(path);
  try {
    checkSize((await file.stat()).size, bytesMax);
    return await readLimitedStream(file.createReadStream({ autoClose: false }), bytesMax);
  } finally {
    await file.close();
  }
}

/** Rejects if the file is too large or cannot be decoded. */
export async function readLimitedText(path: string, bytesMax: number): Promise<string> {
  const text = decodeTextFile(await readLimitedFile(path, bytesMax));
  if (!text.ok) throw new Error(text.fault);
  return text.value;
}

function checkSize(bytes: number, bytesMax: number): void {
  if (bytes > bytesMax)
    throw new RangeError(`the file is too large; the limit is ${bytesMax / MIB} MiB`);
}
