/** Splits a command line into words using shell quoting rules, without running a shell. */
import { fail, ok, type Result } from '../errors/result.ts';

/** Matches one part of a word: a single-quoted string, a double-quoted string, an escaped character, or plain text. */
const PIECE = /'([^']*)'|"((?:[^"\\]|\\[\s\S])*)"|\\([\s\S])|([^\s'"\\]+)/y;

export function splitServiceWords(text: string): Result<readonly string[], string> {
  const words: string[] = [];
  let at = skipBlanks(text, 0);
  while (at < text.length) {
    const { word, end } = wordAt(text, at);
    at = skipBlanks(text, end);
    if (at === end && end < text.length) {
      return fail(`${text.slice(end, end + 20)}: unterminated quote`);
    }
    words.push(word);
  }
  return ok(words);
}

/**
 * Returns the word that starts at `at`, and its end offset. A word ends at whitespace, at the end of the text, or at
 * a syntax error.
 */
function wordAt(text: string, at: number): { readonly word: string; readonly end: number } {
  let word = '';
  let end = at;
  for (;;) {
    PIECE.lastIndex = end;
    const found = PIECE.exec(text);
    if (found === null) return { word, end };
    word += meaning(found);
    end += found[0].length;
  }
}

function meaning([, single, double, escaped, plain]: RegExpExecArray): string {
  return single ?? double?.replaceAll(/\\(["\\$`])/g, '$1') ?? escaped ?? plain ?? '';
}

function skipBlanks(text: string, from: number): number {
  let at = from;
  while (at < text.length && /\s/.test(text[at] ?? '')) at += 1;
  return at;
}
