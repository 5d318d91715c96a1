/** Reads and writes log files that are rotated to `NAME.1`. */
import { type FileHandle, open, rename, stat } from 'node:fs/promises';

/** A position in a log. The inode identifies the file even after it has been rotated. */
export type LogPosition = { readonly inode: number; readonly offset: number };

export type LogChunk = { readonly text: string; readonly position: LogPosition };

const ROTATE_BYTES = 1024 * 1024;
/**
 * How long an unterminated last line is withheld. More of the line may follow, possibly including the rest of a
 * secret.
 */
const LINE_COMPLETE_MS = 1000;
const NEWLINE = 0x0a;

export async function appendToLog(path: string, text: string): Promise<void> {
  await rotateLargeLog(path);
  const file = await open(path, 'a', 0o600);
  try {
    // An agent may have created the file.
    await file.chmod(0o600);
    await file.appendFile(text);
  } finally {
    await file.close();
  }
}

export async function rotateLargeLog(path: string): Promise<void> {
  const found = await stat(path).catch(() => undefined);
  if (found !== undefined && found.size >= ROTATE_BYTES) await rename(path, `${path}.1`);
}

export async function logEndPosition(path: string): Promise<LogPosition | undefined> {
  const found = await stat(path).catch(() => undefined);
  return found && { inode: found.ino, offset: found.size };
}

/** Returns the last complete lines, up to `bytesMax` bytes, excluding any before `since`. */
export async function readLogTail(
  path: string,
  bytesMax: number,
  since?: LogPosition,
): Promise<LogChunk | undefined> {
  const current = await readFileTail(path, bytesMax, since);
  if (current !== undefined && current.position.inode === since?.inode) return current;
  const left = bytesMax - (current?.position.offset ?? 0);
  const rotated = left > 0 ? await readFileTail(`${path}.1`, left, since) : undefined;
  if (rotated === undefined || current === undefined) return current ?? rotated;
  return { ...current, text: rotated.text + current.text };
}

function readFileTail(
  path: string,
  bytesMax: number,
  since: LogPosition | undefined,
): Promise<LogChunk | undefined> {
  return withFile(path, async (file) => {
    const { ino: inode, size } = await file.stat();
    const first = since?.inode === inode && since.offset <= size ? since.offset : 0;
    const from = Math.max(first, size - bytesMax);
    const bytes = await readRange(file, from, size - from);
    const cut = from > first ? bytes.indexOf(NEWLINE) + 1 : 0;
    return { text: bytes.toString('utf8', cut), position: { inode, offset: from + bytes.length } };
  });
}

/**
 * Returns the complete lines after `position`, up to `bytesMax` bytes. Finishes reading a rotated file before moving
 * on to the new one.
 */
export async function readLogFrom(
  path: string,
  position: LogPosition | undefined,
  bytesMax: number,
  wallMs: number,
): Promise<LogChunk | undefined> {
  const read = async (file: FileHandle, isRotated: boolean): Promise<LogChunk | undefined> => {
    const { ino: inode, size, mtimeMs } = await file.stat();
    const isSame = position?.inode === inode && position.offset <= size;
    if (isRotated && (!isSame || position.offset === size)) return undefined;
    const from = isSame ? position.offset : 0;
    const bytes = await readRange(file, from, Math.min(bytesMax, size - from));
    const isFinal = isRotated || wallMs - mtimeMs > LINE_COMPLETE_MS;
    const length = wholeLinesLength(bytes, bytes.length === bytesMax, isFinal);
    return { text: bytes.toString('utf8', 0, length), position: { inode, offset: from + length } };
  };
  const rest = await withFile(`${path}.1`, (file) => read(file, true));
  return rest ?? withFile(path, (file) => read(file, false));
}

function wholeLinesLength(bytes: Buffer, isFull: boolean, isFinal: boolean): number {
  const length = bytes.lastIndexOf(NEWLINE) + 1;
  if (isFull) return length === 0 ? bytes.length : length;
  return isFinal ? bytes.length : length;
}

async function readRange(file: FileHandle, from: number, length: number): Promise<Buffer> {
  const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, from);
  return buffer.subarray(0, bytesRead);
}

async function withFile<Value>(
  path: string,
  use: (file: FileHandle) => Promise<Value>,
): Promise<Value | undefined> {
  const file = await open(path, 'r').catch((cause: unknown) => {
    if ((cause as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw cause;
  });
  try {
    return file && (await use(file));
  } finally {
    await file?.close();
  }
}
