/** Reads what the kernel and the dynamic linker need from a little-endian ELF file. */
import type { FileHandle } from 'node:fs/promises';
import { fileReader, readBytes } from './contents.ts';

export type Elf = {
  readonly machine: number;
  readonly loader: string | undefined;
  readonly needed: readonly string[];
  /** Unlike `runPath`, this also applies to the libraries that the file loads. */
  readonly rpath: readonly string[];
  readonly runPath: readonly string[];
  readonly neededVersions: readonly (readonly [library: string, version: string])[];
  readonly versions: readonly string[];
};

type Segment = Readonly<Record<'type' | 'offset' | 'address' | 'size', number>>;
type Source = {
  readonly handle: FileHandle;
  readonly width: number;
  readonly segments: readonly Segment[];
};

const SEGMENT = { load: 1, dynamic: 2, interpreter: 3 };
const TAG = {
  needed: 1,
  strings: 5,
  stringsSize: 10,
  rpath: 15,
  runPath: 29,
  verdef: 0x6ffffffc,
  verneed: 0x6ffffffe,
};
const WEAK = 2;
const TABLE_BYTES = 32 * 1024;
const STRINGS_BYTES_MAX = 32 * 2 ** 20;

/** Returns undefined for any other format. */
export const readElf = fileReader<Elf | 'damaged'>(async (handle, { stats }) => {
  const header = await readBytes(handle, 0, 64);
  if (header.toString('latin1', 0, 4) !== '\x7fELF' || header[5] === 2) return undefined;
  try {
    const width = header[4] === 2 ? 8 : 4;
    const segments = await readSegments(handle, header, width);
    if (segments.some(({ offset, size }) => size > 0 && offset + size > stats.size))
      return 'damaged';
    return {
      machine: header.readUInt16LE(18),
      ...(await readLinking({ handle, width, segments })),
    };
  } catch {
    return 'damaged';
  }
});

function wordAt(bytes: Buffer, at: number, width: number): number {
  return bytes.readUIntLE(at, Math.min(width, 6));
}

function stringAt(bytes: Buffer, at: number): string {
  return bytes.toString('utf8', at, bytes.indexOf(0, at));
}

async function readSegments(
  handle: FileHandle,
  header: Buffer,
  width: number,
): Promise<readonly Segment[]> {
  const table = await readBytes(handle, wordAt(header, 24 + width, width), TABLE_BYTES);
  const entryBytes = header.readUInt16LE(30 + 3 * width);
  return Array.from({ length: header.readUInt16LE(32 + 3 * width) }, (_, index) => {
    const at = index * entryBytes;
    const field = (number: number): number => wordAt(table, at + number * width, width);
    return { type: table.readUInt32LE(at), offset: field(1), address: field(2), size: field(4) };
  });
}

async function readSegment({ handle, segments }: Source, type: number): Promise<Buffer> {
  const { offset = 0, size = 0 } = segments.find((each) => each.type === type) ?? {};
  return readBytes(handle, offset, Math.min(size, TABLE_BYTES));
}

async function readMapped(
  { handle, segments }: Source,
  at = -1,
  length = TABLE_BYTES,
): Promise<Buffer> {
  const segment = segments.find(
    ({ type, address, size }) => type === SEGMENT.load && at >= address && at < address + size,
  );
  if (segment === undefined) return Buffer.alloc(0);
  return readBytes(
    handle,
    at - segment.address + segment.offset,
    Math.min(length, STRINGS_BYTES_MAX),
  );
}

/** Returns the offsets of the records in a list. The field at `link` holds the distance to the next record. */
function chain(bytes: Buffer, first: number, link: number): readonly number[] {
  const offsets = [];
  for (
    let at = first, step = 1;
    step > 0 && at + link + 4 <= bytes.length && offsets.length < 500;
    at += step
  ) {
    offsets.push(at);
    step = bytes.readUInt32LE(at + link);
  }
  return offsets;
}

async function readLinking(source: Source): Promise<Omit<Elf, 'machine'>> {
  const { width } = source;
  const dynamic = await readSegment(source, SEGMENT.dynamic);
  const entries: (readonly [number, number])[] = [];
  for (let at = 0; at < dynamic.length && wordAt(dynamic, at, width) !== 0; at += 2 * width)
    entries.push([wordAt(dynamic, at, width), wordAt(dynamic, at + width, width)]);
  const values = new Map(entries);
  const strings = await readMapped(source, values.get(TAG.strings), values.get(TAG.stringsSize));
  const texts = (wanted: number): readonly string[] =>
    entries.flatMap(([tag, value]) => (tag === wanted ? stringAt(strings, value) || [] : []));
  const needs = await readMapped(source, values.get(TAG.verneed));
  const defined = await readMapped(source, values.get(TAG.verdef));
  const name = (bytes: Buffer, at: number): string => stringAt(strings, bytes.readUInt32LE(at));
  return {
    loader: stringAt(await readSegment(source, SEGMENT.interpreter), 0) || undefined,
    needed: texts(TAG.needed),
    rpath: texts(TAG.rpath).flatMap((list) => list.split(':')),
    runPath: texts(TAG.runPath).flatMap((list) => list.split(':')),
    neededVersions: chain(needs, 0, 12).flatMap((file) =>
      chain(needs, file + needs.readUInt32LE(file + 8), 12)
        .filter((at) => (needs.readUInt16LE(at + 4) & WEAK) === 0)
        .map((at) => [name(needs, file + 4), name(needs, at + 8)] as const),
    ),
    versions: chain(defined, 0, 16).map((at) => name(defined, at + defined.readUInt32LE(at + 12))),
  };
}
