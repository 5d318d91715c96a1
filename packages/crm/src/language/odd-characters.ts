/** Characters that word processors and web pages put where a keyboard has plain ones. */
import { fail, formatCodePoint, ok, type Result } from '@holdfast/base';
import { findNonXmlCharacter } from '@holdfast/cib';

type Read = { readonly text: string; readonly end: number };

/** Quotes around a whole word or value, on one line: they mean what plain quotes mean. */
const QUOTED = /(?:[“”„‟]([^“”„‟"]*)[“”‟]|[‘’‚‛]([^‘’‚‛']*)[‘’‛])(?=\s|$)/uy;
const QUOTES = /^[“”„‟‘’‚‛«»]$/;
/** Nobody sees them, and none has a meaning between the letters of a command. */
const INVISIBLE = /^[\u200b\u2060\ufeff]$/;
const CONTROL = /^[\p{Cc}\p{Cf}]$/u;

/** Between quotes: without what nobody sees, and with blanks as the keyboard has them. */
export function plainQuotedText(text: string): string {
  return text.replace(/[\u200b\u2060\ufeff]/g, '').replace(/[\u00a0\u2007\u202f]/g, ' ');
}

/** The text between typographic quotes that begin at `at`; undefined where there are none. */
export function readTypographicQuote(line: string, at: number): Read | undefined {
  if (!QUOTES.test(line.charAt(at)) || !isBeginning(line, at)) return undefined;
  QUOTED.lastIndex = at;
  const [whole, double, single] = QUOTED.exec(line) ?? [];
  if (whole === undefined) return undefined;
  return { text: plainQuotedText(double ?? single ?? ''), end: at + whole.length };
}

/**
 * A word of a command line: to the system's shell a typographic quote is a letter. Around a word or a value
 * it was meant as a quote; one that is alone has parted what belongs together.
 */
export function unquotePastedWord(word: string): Result<string, string> {
  // Real quotes were around it.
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

/** Of a word, or of the value behind its `=`. */
function isBeginning(line: string, at: number): boolean {
  return at === 0 || /[\s=]/.test(line.charAt(at - 1));
}

/**
 * What to make of a character outside of quotes that no keyboard writes there: nothing at all, or a refusal
 * that names it. Undefined for any other.
 */
export function findOddCharacter(line: string, at: number): Result<Read, string> | undefined {
  const character = line.charAt(at);
  if (INVISIBLE.test(character)) return ok({ text: '', end: at + 1 });
  if (QUOTES.test(character) && isBeginning(line, at)) {
    return fail(`column ${at + 1}: ${character} is not a valid quote here; enclose the value in "`);
  }
  if (!CONTROL.test(character)) return undefined;
  return fail(
    `column ${at + 1}: found the invisible character ${formatCodePoint(character)}; delete it`,
  );
}

/** Between quotes all is taken as it is, but for what the configuration cannot hold. */
export function explainQuotedCharacter(text: string): string | undefined {
  const character = findNonXmlCharacter(text);
  if (character === undefined) return undefined;
  return `found the invisible character ${formatCodePoint(character)} in "${text.replace(character, '')}"; delete it`;
}

const DASHES = /[‐‑‒–—―−]/;

/** Behind a refusal: the cause, where a dash in the words only looks like the one of the keyboard. */
export function explainDash(words: readonly string[]): string {
  const word = words.find((each) => DASHES.test(each));
  const [dash] = DASHES.exec(word ?? '') ?? [];
  return word === undefined || dash === undefined
    ? ''
    : ` (the ${dash} in "${word}" is not an ASCII hyphen)`;
}
