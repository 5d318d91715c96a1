/** Turns the bytes of a file into text. A file is UTF-8, unless its byte order mark selects UTF-16. */
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { fail, ok, type Result } from './errors/result.ts';
import { findUndecodedText } from './text/undecoded.ts';

/**
 * Replaces invalid bytes with U+FFFD, unless `fatal` is set. Use this for a format whose comments may have any
 * encoding; its parser must refuse that character in a value.
 */
export function decodeText(bytes: Uint8Array, { fatal = false } = {}): string {
  return new TextDecoder(getBOMEncoding(bytes) ?? 'utf-8', { fatal }).decode(bytes);
}

/** Returns the text, or an error with the line of the first invalid byte and the fix. */
export function decodeTextFile(bytes: Uint8Array): Result<string, string> {
  try {
    // A valid file may contain U+FFFD, as a CIB does that has recorded an agent's invalid output.
    const text = decodeText(bytes, { fatal: true });
    if (!text.includes('\0')) return ok(text);
  } catch {
    // The decoder does not report a position.
  }
  return fail(findUndecodedText(decodeText(bytes)) ?? 'the file is not text');
}
