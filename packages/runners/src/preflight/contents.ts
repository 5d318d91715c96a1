/** Reads files, and remembers what was derived from them until they change. */
import { createHash } from 'node:crypto';
import { constants } from 'node:fs';
import { type FileHandle, open, readdir } from 'node:fs/promises';
import {
  COMPARED_TEXT_BYTES_MAX,
  isOwnLimitError,
  monotonicNow,
  sha256,
  UNKNOWN_DIGEST,
  wallClockNow,
  withoutAlignment,
  withoutCommentLines,
} from '@holdfast/base';
import type { FoundPath, PathState } from './paths.ts';

/** A larger file is represented by its size and by this many bytes from its beginning. */
export const HASHED_BYTES_MAX = { program: 16 * 2 ** 20, setting: 2 ** 30 };
const SEARCHED_BYTES_MAX = 2 * 2 ** 20;
const CHUNK_BYTES = 64 * 1024;
const TICK_MS = 20;
/** What has not been needed for this long is forgotten. */
const UNUSED_MS = 1_800_000;

export function shortDigest(text: string): string {
  return sha256(text).slice(0, 12);
}

export function fileVersion(file: PathState): string {
  if (file.kind !== 'found') return file.kind;
  const { dev, ino, size, ctimeMs } = file.stats;
  return `${dev}:${ino}:${size}:${ctimeMs}`;
}

function cached<Value>(
  derive: (file: FoundPath) => Promise<Value>,
): (file: FoundPath) => Promise<Value> {
  const cache = new Map<
    string,
    { readonly version: string; readonly value: Value; isUsed: boolean }
  >();
  let sweptAt = monotonicNow();
  return async (file) => {
    if (monotonicNow() - sweptAt > UNUSED_MS) {
      sweptAt = monotonicNow();
      for (const [path, entry] of cache)
        if (entry.isUsed) entry.isUsed = false;
        else cache.delete(path);
    }
    const [known, version] = [cache.get(file.path), fileVersion(file)];
    if (known?.version === version) {
      known.isUsed = true;
      return known.value;
    }
    // A second change within the same clock tick would leave the version unchanged.
    const isSettled = Math.abs(wallClockNow() - file.stats.ctimeMs) > TICK_MS;
    const value = await derive(file);
    if (isSettled) cache.set(file.path, { version, value, isUsed: true });
    return value;
  };
}

/** Rejects if the directory is unreadable. */
export const readNames = cached(async ({ path }) => (await readdir(path)).sort());

/** Returns the names of the regular files in a directory, without examining each. */
export const readPlainNames = cached(async ({ path }): Promise<ReadonlySet<string>> => {
  const entries = await readdir(path, { withFileTypes: true }).catch(() => []);
  return new Set(entries.filter((each) => each.isFile()).map(({ name }) => name));
});

/** Returns a cached reader. Its result is undefined unless the path is a readable regular file. */
export function fileReader<Value>(
  derive: (handle: FileHandle, file: FoundPath) => Promise<Value | undefined>,
): (file: PathState) => Promise<Value | undefined> {
  const read = cached(async (file) => {
    const flags = constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOFOLLOW;
    const handle = await open(file.path, flags).catch(rethrowOwnLimit);
    return handle && derive(handle, file).finally(() => handle.close());
  });
  return async (file) => (file.kind === 'found' && mayRead(file) ? read(file) : undefined);
}

/** The whole check then has no result, because any file could have been missed. */
export function rethrowOwnLimit(cause: unknown): undefined {
  if (isOwnLimitError(cause)) throw cause;
}

/** Reading a kernel file may block or have an effect. */
function mayRead({ path, stats }: FoundPath): boolean {
  return stats.isFile() && !/^\/(proc|sys)\//.test(path);
}

export async function readBytes(handle: FileHandle, at: number, length: number): Promise<Buffer> {
  const { buffer, bytesRead } = await handle.read(Buffer.allocUnsafe(length), 0, length, at);
  return buffer.subarray(0, bytesRead);
}

export async function significantText(
  handle: FileHandle,
  { stats }: FoundPath,
  encoding: BufferEncoding = 'utf8',
  bytesMax = SEARCHED_BYTES_MAX,
): Promise<string | undefined> {
  if (stats.size > bytesMax) return undefined;
  const bytes = await readBytes(handle, 0, stats.size);
  if (bytes.includes(0)) return undefined;
  return withoutCommentLines(bytes.toString(encoding));
}

/** Returns a small text file without its comments. */
export const readText = fileReader(significantText);

export const isLongText = fileReader(
  async (handle, { stats }) =>
    stats.size > SEARCHED_BYTES_MAX && !(await readBytes(handle, 0, CHUNK_BYTES)).includes(0),
);

/** The reader returns `UNKNOWN_DIGEST` after an error, and undefined if there is no file to read. */
function digestReader(bytesMax: number): (file: PathState) => Promise<string | undefined> {
  const read = fileReader(async (handle, file) => {
    const text = await significantText(handle, file, 'latin1', COMPARED_TEXT_BYTES_MAX);
    if (text !== undefined) return shortDigest(withoutAlignment(text));
    const hash = createHash('sha256');
    const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
    for (let at = 0; at < Math.min(file.stats.size, bytesMax); at += CHUNK_BYTES)
      hash.update(buffer.subarray(0, (await handle.read(buffer, 0, CHUNK_BYTES, at)).bytesRead));
    return shortDigest(`${file.stats.size} ${hash.digest('hex')}`);
  });
  return async (file) => {
    if (file.kind !== 'found') return 'hasFailed' in file ? UNKNOWN_DIGEST : undefined;
    return mayRead(file) ? ((await read(file)) ?? UNKNOWN_DIGEST) : undefined;
  };
}

export const readDigest = digestReader(HASHED_BYTES_MAX.program);
export const readSettingDigest = digestReader(HASHED_BYTES_MAX.setting);
