/** Makes a program's output safe for terminals and for XML. */
import { stripVTControlCharacters } from 'node:util';

/** Control characters, and the code points that XML does not allow. */
const UNPRINTABLE = /[\p{Cc}\p{Cs}\u2028\u2029\ufffe\uffff]/gu;

/** Returns one line of at most `limit` characters, without escape sequences. */
export function printableLine(text: string, limit: number): string {
  const line = stripVTControlCharacters(text).replace(UNPRINTABLE, ' ').trim();
  return line.length <= limit ? line : `${line.slice(0, limit - 1).replace(UNPRINTABLE, '')}…`;
}

/** Returns the text without escape sequences and control characters, except newlines and tabs. */
export function printableText(text: string): string {
  return stripVTControlCharacters(text)
    .replace(/\r\n?/g, '\n')
    .replace(UNPRINTABLE, (character) => ('\n\t'.includes(character) ? character : ' '));
}
