/**
 * The on-disk format of the lab's filesystem, a journal of checksummed records. A zero-filled disk is an empty
 * filesystem.
 *
 * A record truncates one file at an offset and appends data to it. Its checksum continues the checksum of the previous
 * record. Replay therefore stops at a record that a power loss has torn, and never continues into the remains of an
 * abandoned history.
 */
import { crc32 } from 'node:zlib';

export const LAB_FILESYSTEM_TYPE = 'labfs';

/** The checksum (4 bytes), the file offset (4), the data length (4) and the name length (1). */
const HEADER_BYTES = 13;
const CHECKSUM_BYTES = 4;

/** The end of the journal, where the next record is written. */
export type JournalEnd = { readonly offset: number; readonly checksum: number };

export type FileChange = { readonly name: string; readonly offset: number; readonly data: Buffer };

export type LabFilesystem = { readonly files: Map<string, Buffer>; readonly end: JournalEnd };

export function replayJournal(image: Buffer): LabFilesystem {
  const files = new Map<string, { chunks: Buffer[]; length: number }>();
  let end: JournalEnd = { offset: 0, checksum: 0 };
  for (let record = readRecord(image, end); record !== undefined; record = readRecord(image, end)) {
    const { name, offset, data } = record.change;
    const file = files.get(name) ?? { chunks: [], length: 0 };
    if (offset !== file.length) file.chunks = [Buffer.concat(file.chunks, offset)];
    file.chunks.push(data);
    file.length = offset + data.length;
    files.set(name, file);
    ({ end } = record);
  }
  const contents = [...files].map(([name, { chunks }]) => [name, Buffer.concat(chunks)] as const);
  return { files: new Map(contents), end };
}

/** Returns the bytes to write at `end`, and the end of the journal after that write. */
export function encodeRecord(
  end: JournalEnd,
  { name, offset, data }: FileChange,
): { readonly bytes: Buffer; readonly end: JournalEnd } {
  const bytes = Buffer.concat([Buffer.alloc(HEADER_BYTES), Buffer.from(name), data]);
  bytes.writeUInt32BE(offset, 4);
  bytes.writeUInt32BE(data.length, 8);
  bytes.writeUInt8(Buffer.byteLength(name), 12);
  const checksum = crc32(bytes.subarray(CHECKSUM_BYTES), end.checksum);
  bytes.writeUInt32BE(checksum, 0);
  return { bytes, end: { offset: end.offset + bytes.length, checksum } };
}

/** Returns the change that turns the stored contents of a file into `current`, or undefined if they are equal. */
export function findFileChange(
  name: string,
  stored: Buffer | undefined,
  current: Buffer,
): FileChange | undefined {
  if (stored === undefined) return { name, offset: 0, data: current };
  if (stored.equals(current)) return undefined;
  const common = Math.min(stored.length, current.length);
  const offset = stored.compare(current, 0, common, 0, common) === 0 ? common : 0;
  return { name, offset, data: current.subarray(offset) };
}

function readRecord(
  image: Buffer,
  { offset: start, checksum: previous }: JournalEnd,
): { readonly change: FileChange; readonly end: JournalEnd } | undefined {
  const nameStart = start + HEADER_BYTES;
  if (nameStart > image.length) return undefined;
  const dataStart = nameStart + image.readUInt8(start + 12);
  const next = dataStart + image.readUInt32BE(start + 8);
  if (dataStart === nameStart || next > image.length) return undefined;
  const checksum = crc32(image.subarray(start + CHECKSUM_BYTES, next), previous);
  if (checksum !== image.readUInt32BE(start)) return undefined;
  const change = {
    name: image.toString('utf8', nameStart, dataStart),
    offset: image.readUInt32BE(start + 4),
    data: image.subarray(dataStart, next),
  };
  return { change, end: { offset: next, checksum } };
}
