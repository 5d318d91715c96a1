/** Splits text into lines and words as a POSIX shell does, and tolerates text pasted from other programs. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  explainQuotedCharacter,
  findOddCharacter,
  plainQuotedText,
  readTypographicQuote,
} from './pasted-characters.ts';

/** Maximum line length in characters. A longer line, such as a whole CIB, is assumed to be a mistake. */
const LINE_MAX = 1024 * 1024;

/** A command in a script, and the number of its first line. */
type LogicalLine = { readonly text: string; readonly number: number };

type Taken = { readonly text: string; readonly end: number };

/** Splits text into commands. A trailing backslash or an open quote continues a command on the next line. */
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

/** Returns true if a command that is being typed continues on the next line. */
export function isCommandContinued(text: string): boolean {
  const lines = text.split('\n');
  if (/^\s*#/.test(lines[0] ?? '')) return readQuotes(lines.at(-1) ?? '', '').isJoined;
  let end = { quote: '', isJoined: false };
  for (const line of lines) end = readQuotes(line, end.quote);
  return end.quote !== '' || end.isJoined;
}

/** Matches a line continuation: an unescaped backslash, optionally followed by trailing whitespace. */
const JOINED = /(?<=(?:^|[^\\])(?:\\\\)*)\\[^\S\n]*\n/g;

/**
 * Returns the index of the last line of the command that starts at line `from`. If a quote is never closed, the
 * command ends on the line that opened the quote.
 */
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

/**
 * Returns the index of a comment's last line. Quotes are ignored, but backslashes continue the comment, so one `#`
 * comments out a multi-line command.
 */
function endOfComment(lines: readonly string[], from: number): number {
  let at = from;
  while (at < lines.length - 1 && readQuotes(lines[at] ?? '', '').isJoined) at += 1;
  return at;
}

/** Returns the quoting and continuation state at the end of a line. */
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

/** Splits a line into words. Quotes preserve whitespace, and a backslash escapes the next character. */
export function splitCommandLine(line: string): Result<readonly string[], string> {
  if (line.length > LINE_MAX) return fail(`the line is longer than ${LINE_MAX} characters`);
  const [, command, element] = /^\s*(xml)\s+(<.*)$/is.exec(line) ?? [];
  if (command !== undefined && element !== undefined) return ok([command, element]);
  const words: string[] = [];
  let at = 0;
  while (at < line.length) {
    // Skip a backslash followed by whitespace at the start of a word. It is left over from continuation lines that
    // were already joined.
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

/**
 * Returns true for whitespace. JavaScript counts a byte order mark as whitespace, but it is invisible and must not
 * split a word.
 */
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

/** Consumes a quoted part of a word, or a single character. */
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
