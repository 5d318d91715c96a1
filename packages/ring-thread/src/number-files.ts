/** The ring's persistent state: the ring numbers that may have been used, and the incarnation number. */
import { closeSync, constants, fdatasyncSync, openSync, readFileSync, writeSync } from 'node:fs';
import { errorMessage } from '@holdfast/base';
import { replaceFileSync } from '@holdfast/base/replace-file';

/** Number of digits in the largest safe integer. */
const NUMBER_DIGITS = 16;

/** Formats a number with a fixed width, so that the file never needs more disk space than it already has. */
export function formatNumberFile(value: number): string {
  return `${String(value).padStart(NUMBER_DIGITS, '0')}\n`;
}

/** Overwrites the number in the file in place, which also works on a full disk. Throws on failure. */
function overwriteNumber(path: string, value: number): void {
  const file = openSync(path, constants.O_WRONLY | constants.O_CREAT, 0o600);
  try {
    writeSync(file, formatNumberFile(value), 0);
    fdatasyncSync(file);
  } finally {
    closeSync(file);
  }
}

/**
 * Returns this node's new incarnation number. The number is greater than all earlier ones regardless of the wall
 * clock, and is written to disk before it is used. `copy` is a backup file in case the file at `path` is lost. Throws
 * on I/O errors.
 */
export function beginRingIncarnation(path: string, wallMs: number, copy?: string): number {
  const last = Math.max(readNumberFile(path), copy === undefined ? 0 : readNumberFile(copy));
  const life = Math.max(last + 1, wallMs);
  replaceFileSync(path, `${life}\n`, { mode: 0o600 });
  if (copy !== undefined) overwriteNumberFile(copy, life);
  return life;
}

/** Returns the stored number, or 0 if the file is missing or invalid. */
export function readNumberFile(path: string): number {
  let text;
  try {
    text = readFileSync(path, 'utf8');
  } catch {
    return 0;
  }
  const kept = Number(text.trim());
  return Number.isSafeInteger(kept) && kept > 0 ? kept : 0;
}

/** Overwrites the number. Returns undefined on success, otherwise the system's error message. */
export function overwriteNumberFile(path: string, value: number): string | undefined {
  try {
    overwriteNumber(path, value);
    return undefined;
  } catch (cause) {
    return errorMessage(cause);
  }
}
