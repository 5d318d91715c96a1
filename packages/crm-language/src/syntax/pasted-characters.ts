/** Handles the typographic characters that word processors and web pages substitute for ASCII ones. */
import { fail, formatCodePoint, ok, type Result } from '@holdfast/base';
import { findNonXmlCharacter } from '@holdfast/cib';

type Read = { readonly text: string; readonly end: number };

/** Matches typographic quotes around a whole word or value on one line. They are treated like ASCII quotes. */
const QUOTED =
  /(?:[\u201c\u201d\u201e\u201f]([^\u201c\u201d\u201e\u201f"]*)[\u201c\u201d\u201f]|[\u2018\u2019\u201a\u201b]([^\u2018\u2019\u201a\u201b']*)[\u2018\u2019\u201b])(?=\s|$)/uy;
const QUOTES = /^[\u201c\u201d\u201e\u201f\u2018\u2019\u201a\u201b«»]$/;
/** Zero-width characters, which have no meaning in a command. */
const INVISIBLE = /^[\u200b\u2060\ufeff]$/;
const CONTROL = /^[\p{Cc}\p{Cf}]$/u;

/** Normalizes quoted text by removing zero-width characters and converting non-breaking spaces to ordinary ones. */
export function plainQuotedText(text: string): string {
  return text.replace(/[\u200b\u2060\ufeff]/g, '').replace(/[\u00a0\u2007\u202f]/g, ' ');
}

/** Returns the text between the typographic quotes that start at `at`, or undefined if there are none. */
export function readTypographicQuote(line: string, at: number): Read | undefined {
  if (!QUOTES.test(line.charAt(at)) || !isBeginning(line, at)) return undefined;
  QUOTED.lastIndex = at;
  const [whole, double, single] = QUOTED.exec(line) ?? [];
  if (whole === undefined) return undefined;
  return { text: plainQuotedText(double ?? single ?? ''), end: at + whole.length };
}

/**
 * Removes typographic quotes from a command-line argument. The system shell treats these quotes as ordinary
 * characters. A pair around a word or value is assumed to be intended as quoting. An unmatched quote is an error,
 * because it means that the shell has split the intended value into several arguments.
 */
export function unquotePastedWord(word: string): Result<string, string> {
  // The argument contains whitespace, so it was properly quoted.
  if (/\s/.test(word)) return ok(word);
  for (const at of [0, word.indexOf('=') + 1]) {
    const quoted = readTypographicQuote(word, at);
    if (quoted?.end === word.length) return ok(word.slice(0, at) + quoted.text);
    const quote = word.charAt(at);
    if (QUOTES.test(quote))
      return fail(`${word}: your shell does not treat ${quote} as a quote; use ' or "`);
  }
  return ok(word);
}

/** Returns true if `at` is the start of a word, or of the value after its `=`. */
function isBeginning(line: string, at: number): boolean {
  return at === 0 || /[\s=]/.test(line.charAt(at - 1));
}

/**
 * Handles a special character outside quotes, either by skipping it or by returning an error that names it. Returns
 * undefined for an ordinary character.
 */
export function findOddCharacter(line: string, at: number): Result<Read, string> | undefined {
  const character = line.charAt(at);
  if (INVISIBLE.test(character)) return ok({ text: '', end: at + 1 });
  if (QUOTES.test(character) && isBeginning(line, at)) {
    return fail(
      `column ${at + 1}: ${character} is not a valid quote here; enclose the value in plain double quotes (")`,
    );
  }
  if (!CONTROL.test(character)) return undefined;
  return fail(
    `column ${at + 1}: found the invisible character ${formatCodePoint(character)}; delete it`,
  );
}

/**
 * Returns an error if quoted text contains a character that XML cannot store. All other characters are taken
 * literally.
 */
export function explainQuotedCharacter(text: string): string | undefined {
  const character = findNonXmlCharacter(text);
  if (character === undefined) return undefined;
  return `found the invisible character ${formatCodePoint(character)} in "${text.replace(character, '')}"; delete it`;
}

const DASHES = /[\u2010\u2011\u2012\u2013\u2014\u2015\u2212]/;

/** Returns a hint to append to an error if a word contains a typographic dash instead of an ASCII hyphen. */
export function explainDash(words: readonly string[]): string {
  const word = words.find((each) => DASHES.test(each));
  const [dash] = DASHES.exec(word ?? '') ?? [];
  return word === undefined || dash === undefined
    ? ''
    : ` (the ${dash} in "${word}" is not an ASCII hyphen)`;
}
