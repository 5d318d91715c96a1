/** Decodes text files in the encodings that Windows, editors and spreadsheets use. */
import { fail, ok, type Result } from '../errors/result.ts';

/**
 * Matches the non-ASCII bytes whose meaning depends on the code page. It excludes quotes, dashes and spaces, which
 * are the same in all Windows code pages.
 */
const ONLY_IN_SOME = /[\x80-\x84\x86-\x90\x98-\x9f\xa1-\xff]/;

/** The Windows-1252 characters from 0x80 to 0x9f, which the Node.js decoder lacks. The rest matches Latin-1. */
const WINDOWS_1252 = '€\x81‚ƒ„…†‡ˆ‰Š‹Œ\x8dŽ\x8f\x90‘’“”•–—˜™š›œ\x9džŸ';

/**
 * Decodes UTF-8, UTF-16, or the encoding in the XML declaration. An undeclared code page is guessed only if a wrong
 * guess would be harmless. Otherwise the error reports the character and its position.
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

/** Detects UTF-16 by its byte order mark or, without one, by the zero in every other byte of ASCII text. */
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

/** Returns the decoded text, or undefined if the bytes are invalid or the encoding is unknown. */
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

/**
 * Decodes text in an unknown code page. This succeeds if each non-ASCII byte either is in a comment or has the same
 * meaning in all code pages.
 */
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
