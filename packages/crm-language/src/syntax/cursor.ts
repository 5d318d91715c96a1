/** A cursor over a list of words, with the helpers that all parsers of the language use. */
import { nearestWord, isConfigurationId } from '@holdfast/base';

/** Thrown by a parser on invalid syntax. `parseCrmObject` converts it into an error result. */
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

/** Consumes and returns the next word. Throws at the end of the line. */
export function nextWord(place: WordCursor, expected: string): string {
  const word = peekWord(place);
  if (word === undefined)
    throw new CommandSyntaxError(`expected ${expected} at the end of the line`);
  place.at += 1;
  return word;
}

/** Returns true if the next word is one of the keywords, ignoring case. */
export function isKeywordNext(place: WordCursor, ...keywords: readonly string[]): boolean {
  const word = peekWord(place)?.toLowerCase();
  return word !== undefined && keywords.includes(word);
}

/** Consumes the next word if it is one of the keywords. */
export function acceptKeyword(place: WordCursor, ...keywords: readonly string[]): boolean {
  if (!isKeywordNext(place, ...keywords)) return false;
  place.at += 1;
  return true;
}

/** If the next word is `key=value`, consumes it and returns the value. Keys are case-insensitive. */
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

/** If the next word ends in a colon (`100:`, `Mandatory:`), consumes it and returns the text before the colon. */
export function parseShellLabel(place: WordCursor): string | undefined {
  const word = peekWord(place);
  if (word === undefined || word.length < 2 || !word.endsWith(':')) return undefined;
  place.at += 1;
  return word.slice(0, -1);
}

/** Consumes an ID that is valid in XML and accepted by all tools. */
export function parseShellId(place: WordCursor, what: string): string {
  const word = nextWord(place, what);
  if (!isConfigurationId(word)) throw new CommandSyntaxError(`expected ${what}, found "${word}"`);
  return word;
}

/** Consumes the ID of the object that is being defined, which may be written `id=ID`. */
export function parseObjectId(place: WordCursor, what: string): string {
  const id = parseShellOption(place, 'id', '$id');
  if (id === undefined) return parseShellId(place, what);
  if (!isConfigurationId(id)) throw new CommandSyntaxError(`expected ${what}, found "${id}"`);
  return id;
}

/** Returns the known word that equals `word` apart from case, because the CIB schema accepts only that spelling. */
export function knownWord(word: string, known: readonly string[], what: string): string {
  const found = known.find((each) => each.toLowerCase() === word.toLowerCase());
  if (found !== undefined) return found;
  throw new CommandSyntaxError(
    `expected ${what} (${known.join(', ')}), found "${word}".${suggestShellWord(word, known)}`,
  );
}

export function mustEnd(place: WordCursor): void {
  const word = peekWord(place);
  if (word !== undefined) throw new CommandSyntaxError(`unexpected "${word}"`);
}

/** Returns ` Did you mean X?`, or an empty string if no known word is similar. */
export function suggestShellWord(word: string, known: Iterable<string>): string {
  const near = nearestWord(word, known);
  return near === undefined ? '' : ` Did you mean ${near}?`;
}
