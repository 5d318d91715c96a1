/** Identifies invisible and look-alike characters in order to explain why text that looks correct was rejected. */

const PRINTABLE_ASCII = /^[\x20-\x7e]*$/;
const ODD = /[^\x20-\x7e]/u;
const INVISIBLE = /[\p{Z}\p{C}]/u;

/**
 * Returns a suffix for a message about `text`, such as ` (it has an invisible character, U+200B)`, or an empty string
 * if the text is printable ASCII.
 */
export function explainOddCharacter(text: string): string {
  if (PRINTABLE_ASCII.test(text)) return '';
  const [character = ''] = ODD.exec(text) ?? [];
  return INVISIBLE.test(character)
    ? ` (it contains an invisible character, ${formatCodePoint(character)})`
    : ` (it contains the character ${character}, ${formatCodePoint(character)})`;
}

/** Formats a character's code point, for example `U+200B`. */
export function formatCodePoint(character: string): string {
  const code = character.codePointAt(0) ?? 0;
  return `U+${code.toString(16).toUpperCase().padStart(4, '0')}`;
}
