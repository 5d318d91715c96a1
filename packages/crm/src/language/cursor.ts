/** A place in a list of words, and the questions every parser of the language asks there. */
import { nearestWord } from '@holdfast/base';

/** What a parser throws where the words make no sense; `parseCrmObject` turns it into a fault. */
export class CommandSyntaxError extends Error {}

export type WordCursor = { readonly words: readonly string[]; at: number };

export function wordCursor(words: readonly string[]): WordCursor {
  return { words, at: 0 };
}

export function peekWord({ words, at }: WordCursor): string | undefined {
  return words[at];
}

export function isAtEnd({ words, at }: WordCursor): boolean {
  return at >= words.length;
}

/** The next word, whatever it is; refused at the end of the line. */
export function nextWord(place: WordCursor, expected: string): string {
  const word = peekWord(place);
  if (word === undefined)
    throw new CommandSyntaxError(`expected ${expected} at the end of the line`);
  place.at += 1;
  return word;
}

/** Is one of these keywords next? Keywords are read in any case. */
export function isKeywordNext(place: WordCursor, ...keywords: readonly string[]): boolean {
  const word = peekWord(place)?.toLowerCase();
  return word !== undefined && keywords.includes(word);
}

/** Takes the keyword if it is next. */
export function acceptKeyword(place: WordCursor, ...keywords: readonly string[]): boolean {
  if (!isKeywordNext(place, ...keywords)) return false;
  place.at += 1;
  return true;
}

/** The value behind `key=` if that is next; keys are read in any case. */
export function parseShellOption(
  place: WordCursor,
  ...keys: readonly string[]
): string | undefined {
  const word = peekWord(place);
  const cut = word?.indexOf('=') ?? -1;
  if (word === undefined || cut <= 0) return undefined;
  if (!keys.includes(word.slice(0, cut).toLowerCase())) return undefined;
  place.at += 1;
  return word.slice(cut + 1);
}

/** The text before the colon if the next word ends in one (`100:`, `Mandatory:`). */
export function parseShellLabel(place: WordCursor): string | undefined {
  const word = peekWord(place);
  if (word === undefined || word.length < 2 || !word.endsWith(':')) return undefined;
  place.at += 1;
  return word.slice(0, -1);
}

/** An id as XML and every tool accepts it. */
export function parseShellId(place: WordCursor, what: string): string {
  const word = nextWord(place, what);
  if (!isId(word)) throw new CommandSyntaxError(`expected ${what}, found "${word}"`);
  return word;
}

export function isId(word: string): boolean {
  return /^[\p{L}_][\p{L}\p{N}._-]*$/u.test(word);
}

export function mustEnd(place: WordCursor): void {
  const word = peekWord(place);
  if (word !== undefined) throw new CommandSyntaxError(`unexpected "${word}"`);
}

/** ` Did you mean X?`, or nothing where nothing is near. */
export function suggestShellWord(word: string, known: Iterable<string>): string {
  const near = nearestWord(word, known);
  return near === undefined ? '' : ` Did you mean ${near}?`;
}
