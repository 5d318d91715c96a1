/** The bytes of a file as text, as Windows, editors and spreadsheets save it. */
import { fail, ok, type Result } from './result.ts';

/** All but quotes, dashes and blanks, which the code pages of Windows have at the same places. */
const ONLY_IN_SOME = /[\x80-\x84\x86-\x90\x98-\x9f\xa1-\xff]/;

/** What Windows-1252 has from 0x80 to 0x9f; the rest is as in Latin 1. Node's own decoder lacks these. */
const WINDOWS_1252 = '€\x81‚ƒ„…†‡ˆ‰Š‹Œ\x8dŽ\x8f\x90‘’“”•–—˜™š›œ\x9džŸ';

/**
 * UTF-8, UTF-16, or what the XML declares. A code page nobody names is guessed only where the guess cannot
 * matter; else the fault names the character and its place.
 */
export function decodeTextFile(bytes: Uint8Array): Result<string, string> {
  const marked = encodingOf(bytes);
  if (marked !== undefined) {
    const text = decode(bytes, marked);
    return text === undefined ? fail(brokenUtf16(bytes, marked)) : ok(text);
  }
  const text = decode(bytes, 'utf-8');
  if (text !== undefined) return ok(text);
  const declared = /^<\?xml[^>]*encoding=["']([\w.-]+)["']/.exec(
    latin(bytes.subarray(0, 200)),
  )?.[1];
  const asDeclared = declared === undefined ? undefined : decode(bytes, declared);
  return asDeclared === undefined ? decodeCodePage(bytes) : ok(asDeclared);
}

/** By the byte-order mark; without one, every second byte of plain UTF-16 is 0. */
function encodingOf(bytes: Uint8Array): 'utf-16le' | 'utf-16be' | undefined {
  const [first, second] = bytes;
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  if (first === 0xfe && second === 0xff) return 'utf-16be';
  const zeros = Array.from(bytes.subarray(0, 4), (byte) => (byte === 0 ? '0' : 'x')).join('');
  if (zeros === 'x0x0') return 'utf-16le';
  return zeros === '0x0x' ? 'utf-16be' : undefined;
}

function brokenUtf16(bytes: Uint8Array, encoding: string): string {
  const [sound = ''] = new TextDecoder(encoding).decode(bytes).split('\ufffd');
  return `line ${sound.split('\n').length}: invalid bytes in a UTF-16 file; save the file again as UTF-8`;
}

/** Undefined where the bytes are none of it, or nobody knows the name. */
function decode(bytes: Uint8Array, encoding: string): string | undefined {
  if (/^(windows-1252|cp1252|iso-8859-1|latin-?1)$/i.test(encoding)) return windows(latin(bytes));
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    return undefined;
  }
}

function latin(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('latin1');
}

function windows(text: string): string {
  return text.replace(
    /[\x80-\x9f]/g,
    (character) => WINDOWS_1252[character.charCodeAt(0) - 0x80] ?? character,
  );
}

/** Which code page it was does not matter in comments, nor for what all of them have in common. */
function decodeCodePage(bytes: Uint8Array): Result<string, string> {
  const all = latin(bytes);
  const isXml = /^\s*</.test(all);
  for (const [index, line] of all.split('\n').entries()) {
    if (!isXml && /^\s*#/.test(line)) continue;
    const column = line.search(ONLY_IN_SOME);
    if (column < 0) continue;
    const byte = line.charCodeAt(column);
    const likely = windows(line.charAt(column));
    return fail(
      `line ${index + 1}, column ${column + 1}: the byte 0x${byte.toString(16)} is not valid UTF-8; it may be "${likely}" in Windows-1252, or a character in another code page. Save the file as UTF-8, or convert it: iconv -f WINDOWS-1252 -t UTF-8`,
    );
  }
  return ok(windows(all));
}
