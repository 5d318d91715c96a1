/** Text to lines to words, as a POSIX shell splits them, and as people paste them from elsewhere. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  explainQuotedCharacter,
  findOddCharacter,
  plainQuotedText,
  readTypographicQuote,
} from './odd-characters.ts';

/** Longest line accepted, in characters: a whole CIB on one line is a mistake. */
const LINE_MAX = 1024 * 1024;

/** A command of a script, and the number of the line it begins in. */
type LogicalLine = { readonly text: string; readonly number: number };

type Taken = { readonly text: string; readonly end: number };

/** A backslash at the end of a line joins it to the next, and so does a quote that is still open. */
export function joinContinuedLines(text: string): readonly LogicalLine[] {
  const lines = text.split(text.includes('\n') ? /\r?\n/ : '\r');
  const found: LogicalLine[] = [];
  for (let at = 0; at < lines.length;) {
    const last = endOfCommand(lines, at);
    const taken = lines.slice(at, last + 1).join('\n');
    found.push({ text: taken.replace(JOINED, ' '), number: at + 1 });
    at = last + 1;
  }
  return found;
}

/** Does the last line of a command that is being typed ask for more? */
export function isCommandContinued(text: string): boolean {
  const lines = text.split('\n');
  if (/^\s*#/.test(lines[0] ?? '')) return readQuotes(lines.at(-1) ?? '', '').isJoined;
  let end = { quote: '', isJoined: false };
  for (const line of lines) end = readQuotes(line, end.quote);
  return end.quote !== '' || end.isJoined;
}

/** A backslash that is not itself meant by one before it, and blanks that nobody sees behind it. */
const JOINED = /(?<=(?:^|[^\\])(?:\\\\)*)\\[^\S\n]*\n/g;

/** The last line of the command that begins in line `from`. A quote that nobody closes ends with its line. */
function endOfCommand(lines: readonly string[], from: number): number {
  if (/^\s*#/.test(lines[from] ?? '')) return endOfComment(lines, from);
  let quote = '';
  let opened = from;
  for (let at = from; at < lines.length; at += 1) {
    const end = readQuotes(lines[at] ?? '', quote);
    if (end.quote === '' && !end.isJoined) return at;
    if (end.isOpened) opened = at;
    quote = end.quote;
  }
  return quote === '' ? lines.length - 1 : opened;
}

/** Quotes mean nothing in it. One `#` takes out a command of several lines. */
function endOfComment(lines: readonly string[], from: number): number {
  let at = from;
  while (at < lines.length - 1 && readQuotes(lines[at] ?? '', '').isJoined) at += 1;
  return at;
}

/** Where the quotes of a line leave the next one. */
function readQuotes(
  line: string,
  before: string,
): { readonly quote: string; readonly isOpened: boolean; readonly isJoined: boolean } {
  let quote = before;
  let isOpened = false;
  for (let at = 0; at < line.length; at += 1) {
    const character = line.charAt(at);
    if (character === '\\' && quote !== "'") at += 1;
    else if (quote !== '') quote = character === quote ? '' : quote;
    else if (character === '"' || character === "'") {
      quote = character;
      isOpened = true;
    } else at = (readTypographicQuote(line, at)?.end ?? at + 1) - 1;
  }
  return { quote, isOpened, isJoined: /(?:^|[^\\])(?:\\\\)*\\\s*$/.test(line) };
}

/** Splits one line. Quotes keep blanks together; a backslash keeps the next character as it is. */
export function splitCommandLine(line: string): Result<readonly string[], string> {
  if (line.length > LINE_MAX) return fail(`the line is longer than ${LINE_MAX} characters`);
  const [, command, element] = /^\s*(xml)\s+(<.*)$/is.exec(line) ?? [];
  if (command !== undefined && element !== undefined) return ok([command, element]);
  const words: string[] = [];
  let at = 0;
  while (at < line.length) {
    // No word begins with a blank: the backslash was to join lines that are one already.
    if (isBlank(line.charAt(at)) || /^\\\s/.test(line.slice(at, at + 2))) {
      at += 1;
      continue;
    }
    const word = takeWord(line, at);
    if (!word.ok) return word;
    if (word.value.text !== '' || /["']/.test(line.slice(at, word.value.end)))
      words.push(word.value.text);
    at = word.value.end;
  }
  return ok(words);
}

/** To JavaScript, a byte-order mark is a blank; to people it is nothing. */
function isBlank(character: string): boolean {
  return /\s/.test(character) && character !== '\ufeff';
}

function takeWord(line: string, start: number): Result<Taken, string> {
  let text = '';
  let at = start;
  while (at < line.length && !isBlank(line.charAt(at))) {
    const part = takePart(line, at);
    if (!part.ok) return part;
    text += part.value.text;
    at = part.value.end;
  }
  return ok({ text, end: at });
}

/** A quoted piece of a word, or one character. */
function takePart(line: string, at: number): Result<Taken, string> {
  const character = line.charAt(at);
  if (character === '"' || character === "'") return takeQuoted(line, at);
  if (character === '\\') return ok({ text: line.charAt(at + 1), end: at + 2 });
  const quoted = readTypographicQuote(line, at);
  if (quoted !== undefined) return ok(quoted);
  const odd = findOddCharacter(line, at);
  return odd === undefined ? ok({ text: character, end: at + 1 }) : odd;
}

function takeQuoted(line: string, start: number): Result<Taken, string> {
  const quote = line.charAt(start);
  let text = '';
  for (let at = start + 1; at < line.length; at += 1) {
    const character = line.charAt(at);
    if (character === quote) {
      const fault = explainQuotedCharacter(text);
      return fault === undefined ? ok({ text: plainQuotedText(text), end: at + 1 }) : fail(fault);
    }
    if (quote === '"' && character === '\\' && /["\\]/.test(line.charAt(at + 1))) {
      at += 1;
      text += line.charAt(at);
    } else text += character;
  }
  return fail(`unclosed quote at ${line.slice(start, start + 20)}`);
}
