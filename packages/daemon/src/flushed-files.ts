/** Writes that are on the disk when they end. Only `replaceFile` keeps the old text through a power cut. */
import { closeSync, constants, fstatSync, fsync, ftruncate, openSync, write } from 'node:fs';
import { open, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';

const flush = promisify(fsync);
const truncate = promisify(ftruncate);
const writeBytes = promisify(write);

/** What is written is flushed with the write itself: each further call would wait for a thread. */
const ANEW_AND_FLUSHED =
  constants.O_WRONLY | constants.O_CREAT | constants.O_TRUNC | constants.O_DSYNC;

/** Rejects where the disk does not take all of it, and then there is no such file. */
export async function writeFlushed(path: string, text: string): Promise<void> {
  try {
    await writeAndFlush(path, text, () => Promise.resolve());
  } catch (cause) {
    // A part of it would only take the room that others need.
    await rm(path, { force: true }).catch(() => undefined);
    throw cause;
  }
}

/**
 * The same with its name in the folder. Both are flushed at once, which takes a journal one turn. Where the disk
 * refuses, any part of it may be there, or all.
 */
export async function writeNamedFlushed(folder: string, name: string, text: string): Promise<void> {
  await writeAndFlush(join(folder, name), text, () => flushFolder(folder));
}

async function writeAndFlush(
  path: string,
  text: string,
  flushBeside: () => Promise<void>,
): Promise<void> {
  const file = await open(path, ANEW_AND_FLUSHED, 0o600);
  try {
    // Both end before it is closed: a write that is under way would go to the next file with this descriptor.
    const ends = await Promise.allSettled([writeWhole(file.fd, Buffer.from(text)), flushBeside()]);
    for (const end of ends) if (end.status === 'rejected') throw end.reason;
  } finally {
    // Nobody waits for it: it is flushed.
    void file.close().catch(() => undefined);
  }
}

/**
 * Over a file whose name is on the disk already. The file system has no inode and mostly no block to find, and so
 * nothing of its own to flush. After a power cut in between it may hold parts of both texts.
 */
export async function overwriteFlushed(path: string, text: string): Promise<void> {
  const bytes = Buffer.from(text);
  const file = openSync(path, constants.O_WRONLY | constants.O_DSYNC);
  try {
    await writeWhole(file, bytes);
    if (fstatSync(file).size === bytes.length) return;
    await truncate(file, bytes.length);
    await flush(file);
  } finally {
    closeSync(file);
  }
}

/** In one piece, if the disk takes it so. */
async function writeWhole(file: number, bytes: Buffer): Promise<void> {
  for (let at = 0; at < bytes.length;) at += (await writeBytes(file, bytes, at)).bytesWritten;
}

/** Beside it first, then renamed over it, and the folder flushed. */
export async function replaceFile(folder: string, name: string, text: string): Promise<void> {
  await writeFlushed(join(folder, `${name}.new`), text);
  await rename(join(folder, `${name}.new`), join(folder, name));
  await flushFolder(folder);
}

/** As the system calls it: `ENOENT`, `ENOSPC`. */
export function hasFileErrorCode(cause: unknown, code: string): boolean {
  return cause instanceof Error && 'code' in cause && cause.code === code;
}

export async function flushFolder(folder: string): Promise<void> {
  const directory = openSync(folder, 'r');
  try {
    await flush(directory);
  } finally {
    closeSync(directory);
  }
}
