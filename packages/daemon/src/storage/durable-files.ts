/** Durable writes in place. Unlike `replaceFile`, they do not preserve the old content if the power fails. */
import {
  close,
  constants,
  fstat,
  fsync,
  ftruncate,
  open as openWithCallback,
  write,
} from 'node:fs';
import { access, open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { flushDirectory } from '@holdfast/base/replace-file';

const openFile = promisify(openWithCallback);
const statFile = promisify(fstat);
const flush = promisify(fsync);
const truncate = promisify(ftruncate);
const writeBytes = promisify(write);

/** `O_DSYNC` flushes as part of the write, because a separate call would have to wait for a pool thread again. */
const ANEW_AND_FLUSHED =
  constants.O_WRONLY | constants.O_CREAT | constants.O_TRUNC | constants.O_DSYNC;

/** Writes and flushes a file. If the write fails, removes the file and throws. */
export async function writeFlushed(path: string, text: string): Promise<void> {
  try {
    await writeAndFlush(path, text, () => Promise.resolve());
  } catch (cause) {
    // A partial file would only waste space that other writes need.
    await rm(path, { force: true }).catch(() => undefined);
    throw cause;
  }
}

/**
 * Like `writeFlushed`, but also flushes the directory entry. Both flushes run concurrently, so they need only one
 * journal commit. After an error, a partial or complete file may remain.
 */
export async function writeNamedFlushed(
  directory: string,
  name: string,
  text: string,
): Promise<void> {
  await writeAndFlush(join(directory, name), text, () => flushDirectory(directory));
}

async function writeAndFlush(
  path: string,
  text: string,
  flushBeside: () => Promise<void>,
): Promise<void> {
  const file = await open(path, ANEW_AND_FLUSHED, 0o600);
  try {
    // Wait for both operations before closing the file. Otherwise, a write that is still in progress would go to the
    // next file that reuses this descriptor.
    const ends = await Promise.allSettled([writeWhole(file.fd, Buffer.from(text)), flushBeside()]);
    for (const end of ends) if (end.status === 'rejected') throw end.reason;
  } finally {
    // The data is already flushed, so there is no need to wait for the close.
    void file.close().catch(() => undefined);
  }
}

/**
 * Overwrites a file whose directory entry is already on disk. The file system need not allocate an inode or, usually,
 * any blocks, so it has no metadata to flush. After a power failure during the write, the file may contain parts of
 * both versions.
 */
export async function overwriteFlushed(path: string, text: string): Promise<void> {
  const bytes = Buffer.from(text);
  const file = await openFile(path, constants.O_WRONLY | constants.O_DSYNC);
  try {
    await writeWhole(file, bytes);
    if ((await statFile(file)).size === bytes.length) return;
    await truncate(file, bytes.length);
    await flush(file);
  } finally {
    close(file, () => undefined);
  }
}

/** Writes all bytes, in a single call if possible. */
async function writeWhole(file: number, bytes: Buffer): Promise<void> {
  for (let at = 0; at < bytes.length;) at += (await writeBytes(file, bytes, at)).bytesWritten;
}

export function fileExists(path: string): Promise<boolean> {
  return access(path).then(
    () => true,
    () => false,
  );
}
