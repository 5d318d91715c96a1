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
  withoutAlignment,
  withoutCommentLines,
} from '@holdfast/base';
import { isSettled, statsVersion } from './file-versions.ts';
import type { FoundPath, PathState } from './paths.ts';

/** An open file, or its whole content. */
export type FileSource = FileHandle | Buffer;

/** `versionOf` returns the version of the file for which a result is remembered. */
type Reader<File, Value> = ((file: File) => Promise<Value>) & {
  readonly versionOf: (path: string) => string;
};

/** A larger file is represented by its size and by this many bytes from its beginning. */
export const HASHED_BYTES_MAX = { program: 16 * 2 ** 20, setting: 2 ** 30 };
const SEARCHED_BYTES_MAX = 2 * 2 ** 20;
const CHUNK_BYTES = 64 * 1024;
/** What has not been needed for this long is forgotten. */
const UNUSED_MS = 1_800_000;

export function shortDigest(text: string): string {
  return sha256(text).slice(0, 12);
}

export function fileVersion(file: PathState): string {
  return file.kind === 'found' ? statsVersion(file.stats) : file.kind;
}

function cached<Value>(derive: (file: FoundPath) => Promise<Value>): Reader<FoundPath, Value> {
  const cache = new Map<
    string,
    { readonly version: string; readonly value: Value; isUsed: boolean }
  >();
  let sweptAt = monotonicNow();
  const read = async (file: FoundPath): Promise<Value> => {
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
    const mayKeep = isSettled(file.stats);
    const value = await derive(file);
    if (mayKeep) cache.set(file.path, { version, value, isUsed: true });
    return value;
  };
  return Object.assign(read, { versionOf: (path: string) => cache.get(path)?.version ?? '' });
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
  derive: (source: FileSource, file: FoundPath) => Promise<Value | undefined>,
): Reader<PathState, Value | undefined> {
  const read = cached(async (file) => {
    if (file.content !== undefined) return derive(file.content, file);
    const flags = constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOFOLLOW;
    const handle = await open(file.path, flags).catch(rethrowOwnLimit);
    return handle && derive(handle, file).finally(() => handle.close());
  });
  const readIfFile = (file: PathState): Promise<Value | undefined> =>
    file.kind === 'found' && mayRead(file) ? read(file) : Promise.resolve(undefined);
  return Object.assign(readIfFile, { versionOf: read.versionOf });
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
  source: FileSource,
  at: number,
  length: number,
  into?: Buffer,
): Promise<Buffer> {
  if (Buffer.isBuffer(source)) return source.subarray(at, at + length);
  const { buffer, bytesRead } = await source.read(
    into ?? Buffer.allocUnsafe(length),
    0,
    length,
    at,
  );
  return buffer.subarray(0, bytesRead);
}

export async function significantText(
  source: FileSource,
  { stats }: FoundPath,
  encoding: BufferEncoding = 'utf8',
  bytesMax = SEARCHED_BYTES_MAX,
): Promise<string | undefined> {
  if (stats.size > bytesMax) return undefined;
  const bytes = await readBytes(source, 0, stats.size);
  if (bytes.includes(0)) return undefined;
  return withoutCommentLines(bytes.toString(encoding));
}

/** Returns a small text file without its comments. */
export const readText = fileReader(significantText);

export const isLongText = fileReader(
  async (source, { stats }) =>
    stats.size > SEARCHED_BYTES_MAX && !(await readBytes(source, 0, CHUNK_BYTES)).includes(0),
);

function digestReader(bytesMax: number): Reader<PathState, string | undefined> {
  return fileReader(async (source, file) => {
    const text = await significantText(source, file, 'latin1', COMPARED_TEXT_BYTES_MAX);
    if (text !== undefined) return shortDigest(withoutAlignment(text));
    const hash = createHash('sha256');
    const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
    for (let at = 0; at < Math.min(file.stats.size, bytesMax); at += CHUNK_BYTES)
      hash.update(await readBytes(source, at, CHUNK_BYTES, buffer));
    return shortDigest(`${file.stats.size} ${hash.digest('hex')}`);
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

const settingDigests = digestReader(HASHED_BYTES_MAX.setting);

export const readDigest = reportingErrors(digestReader(HASHED_BYTES_MAX.program));
export const readSettingDigest = reportingErrors(settingDigests);
export const knownSettingVersion = settingDigests.versionOf;
