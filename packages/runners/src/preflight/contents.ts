/** Reads files, and remembers what was derived from them until they change. */
import { createHash } from 'node:crypto';
import { constants } from 'node:fs';
import { type FileHandle, open, readdir } from 'node:fs/promises';
import {
  COMPARED_TEXT_BYTES_MAX,
  isOwnLimitError,
  monotonicNow,
  UNKNOWN_DIGEST,
} from '@holdfast/base';
import { isSettled, statsVersion } from './file-versions.ts';
import type { FoundPath, PathState } from './paths.ts';
import { binaryDigest, referencesIn, significantTextIn, textDigest } from './summaries.ts';

type Reader<File, Value> = (file: File) => Promise<Value>;

/** A larger file is represented by its size and by this many bytes from its beginning. */
export const HASHED_BYTES_MAX = { program: 16 * 2 ** 20, setting: 2 ** 30 };
const SEARCHED_BYTES_MAX = 2 * 2 ** 20;
const CHUNK_BYTES = 64 * 1024;
/** What has not been needed for this long is forgotten. */
const UNUSED_MS = 1_800_000;

export function fileVersion(file: PathState): string {
  return file.kind === 'found' ? statsVersion(file.stats) : file.kind;
}

/** A map that forgets the entries which are no longer needed. */
export class RecentValues<Value> {
  #current = new Map<string, Value>();
  #earlier = new Map<string, Value>();
  #sweptAt = monotonicNow();

  get(key: string): Value | undefined {
    if (monotonicNow() - this.#sweptAt > UNUSED_MS) {
      this.#earlier = this.#current;
      this.#current = new Map();
      this.#sweptAt = monotonicNow();
    }
    const value = this.#current.get(key) ?? this.#earlier.get(key);
    if (value !== undefined) this.set(key, value);
    return value;
  }

  set(key: string, value: Value): void {
    this.#earlier.delete(key);
    this.#current.set(key, value);
  }
}

function cached<Value>(derive: Reader<FoundPath, Value>): Reader<FoundPath, Value> {
  const cache = new RecentValues<{ readonly version: string; readonly value: Value }>();
  return async (file) => {
    const [known, version] = [cache.get(file.path), fileVersion(file)];
    if (known?.version === version) return known.value;
    const mayKeep = isSettled(file.stats);
    const value = await derive(file);
    if (mayKeep) cache.set(file.path, { version, value });
    return value;
  };
}

/** `isPlain` is set for a regular file. */
export type DirectoryEntry = { readonly name: string; readonly isPlain: boolean };

/** Returns the entries in the order of their names. Rejects if the directory is unreadable. */
export const readEntries = cached(async ({ path }): Promise<readonly DirectoryEntry[]> =>
  (await readdir(path, { withFileTypes: true }))
    .map((each) => ({ name: each.name, isPlain: each.isFile() }))
    .sort((a, b) => (a.name < b.name ? -1 : 1)),
);

/** Returns a cached reader. Its result is undefined unless the path is a readable regular file. */
export function fileReader<Value>(
  derive: (handle: FileHandle, file: FoundPath) => Promise<Value | undefined>,
): Reader<PathState, Value | undefined> {
  const read = cached(async (file) => {
    const flags = constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOFOLLOW;
    const handle = await open(file.path, flags).catch(rethrowOwnLimit);
    return handle && derive(handle, file).finally(() => handle.close());
  });
  return (file) =>
    file.kind === 'found' && mayRead(file) ? read(file) : Promise.resolve(undefined);
}

/** The whole check then has no result, because any file could have been missed. */
export function rethrowOwnLimit(cause: unknown): undefined {
  if (isOwnLimitError(cause)) throw cause;
}

/** Reading a kernel file may block or have an effect. */
export function isKernelPath(path: string): boolean {
  return /^\/(proc|sys)\//.test(path);
}

function mayRead({ path, stats }: FoundPath): boolean {
  return stats.isFile() && !isKernelPath(path);
}

export async function readBytes(
  handle: FileHandle,
  at: number,
  length: number,
  into?: Buffer,
): Promise<Buffer> {
  const { buffer, bytesRead } = await handle.read(
    into ?? Buffer.allocUnsafe(length),
    0,
    length,
    at,
  );
  return buffer.subarray(0, bytesRead);
}

function smallFileReader<Value>(
  derive: (bytes: Buffer) => Value | undefined,
): Reader<PathState, Value | undefined> {
  return fileReader(async (handle, { stats: { size } }) =>
    size > SEARCHED_BYTES_MAX ? undefined : derive(await readBytes(handle, 0, size)),
  );
}

/** Returns a small text file without its comments. */
export const readText = smallFileReader((bytes) => significantTextIn(bytes, 'utf8'));

export const readReferences = smallFileReader(referencesIn);

export const isLongText = fileReader(
  async (source, { stats }) =>
    stats.size > SEARCHED_BYTES_MAX && !(await readBytes(source, 0, CHUNK_BYTES)).includes(0),
);

function digestReader(bytesMax: number): Reader<PathState, string | undefined> {
  return fileReader(async (source, { stats: { size } }) => {
    const isSmall = size <= COMPARED_TEXT_BYTES_MAX;
    const digest = isSmall ? textDigest(await readBytes(source, 0, size)) : undefined;
    if (digest !== undefined) return digest;
    const hash = createHash('sha256');
    const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
    for (let at = 0; at < Math.min(size, bytesMax); at += CHUNK_BYTES)
      hash.update(await readBytes(source, at, CHUNK_BYTES, buffer));
    return binaryDigest(size, hash.digest('hex'));
  });
}

/** The result is `UNKNOWN_DIGEST` after an error, and undefined if there is no file to read. */
function reportingErrors(
  read: Reader<PathState, string | undefined>,
): (file: PathState) => Promise<string | undefined> {
  return async (file) => {
    if (file.kind !== 'found') return 'hasFailed' in file ? UNKNOWN_DIGEST : undefined;
    return mayRead(file) ? ((await read(file)) ?? UNKNOWN_DIGEST) : undefined;
  };
}

export const readDigest = reportingErrors(digestReader(HASHED_BYTES_MAX.program));
export const readSettingDigest = reportingErrors(digestReader(HASHED_BYTES_MAX.setting));
