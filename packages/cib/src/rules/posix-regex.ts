/**
 * POSIX extended regular expressions for `rsc-pattern` and `target-pattern`. Search time is bounded by the pattern
 * length times the text length, so no pattern can stall the scheduler.
 */

type Test = (code: number) => boolean;

/** One instruction of a compiled pattern. Jump targets are indexes into the program. */
type Step =
  | { readonly kind: 'character'; readonly test: Test }
  | { kind: 'fork'; first: number; second: number }
  | { readonly kind: 'mark'; readonly slot: number }
  | { readonly kind: 'edge'; readonly edge: 'start' | 'end' }
  | { readonly kind: 'found' };

/** A program fragment, whose jump targets are relative to its own start. */
type Piece = readonly Step[];

export type PosixRegex = { readonly program: Piece; readonly groups: number };

/** Maximum number of instructions in a program, with repetitions expanded. */
const STEPS_MAX = 2000;
const DEPTH_MAX = 50;
const LENGTH_MAX = 8192;

export const POSIX_REGEX_LIMITS = `at most ${LENGTH_MAX} characters, and at most ${STEPS_MAX} items after repetitions are expanded`;

type Reader = { readonly text: string; at: number; groups: number; depth: number };

class Unreadable extends Error {}

/** Compiles a pattern. Returns undefined if it is invalid or too long. */
export function compilePosixRegex(text: string): PosixRegex | undefined {
  if (text.length > LENGTH_MAX) return undefined;
  const reader: Reader = { text, at: 0, groups: 0, depth: 0 };
  try {
    const piece = alternatives(reader);
    if (reader.at < text.length) return undefined;
    return { program: bounded([...piece, { kind: 'found' }]), groups: reader.groups };
  } catch (cause) {
    if (cause instanceof Unreadable) return undefined;
    throw cause;
  }
}

function bounded(piece: Piece): Piece {
  if (piece.length > STEPS_MAX) throw new Unreadable('too long');
  return piece;
}

/** Concatenates fragments and relocates their jump targets. */
function inOrder(...pieces: readonly Piece[]): Piece {
  const whole: Step[] = [];
  for (const piece of pieces) {
    const from = whole.length;
    for (const step of piece) {
      const isFork = step.kind === 'fork';
      whole.push(isFork ? { ...step, first: step.first + from, second: step.second + from } : step);
    }
    bounded(whole);
  }
  return whole;
}

function fork(first: number, second: number): Piece {
  return [{ kind: 'fork', first, second }];
}

function jump(distance: number): Piece {
  return fork(distance, distance);
}

function alternatives(reader: Reader): Piece {
  const pieces: Piece[] = [];
  let length = 0;
  let branch = sequence(reader);
  const ends: number[] = [];
  while (reader.text[reader.at] === '|') {
    reader.at += 1;
    length += branch.length + 2;
    if (length > STEPS_MAX) throw new Unreadable('too long');
    pieces.push(inOrder(fork(1, branch.length + 2), branch));
    ends.push(length);
    branch = sequence(reader);
  }
  const total = length + branch.length;
  const leading = pieces.flatMap((piece, index) => [piece, jump(total - (ends[index] ?? 0) + 1)]);
  return inOrder(...leading, branch);
}

function sequence(reader: Reader): Piece {
  const pieces: Piece[] = [];
  let length = 0;
  while (reader.at < reader.text.length && !'|)'.includes(reader.text[reader.at] ?? '')) {
    const piece = repeated(reader, single(reader));
    length += piece.length;
    if (length > STEPS_MAX) throw new Unreadable('too long');
    pieces.push(piece);
  }
  return inOrder(...pieces);
}

function repeated(reader: Reader, piece: Piece): Piece {
  let result = piece;
  for (;;) {
    const amount = readAmount(reader);
    if (amount === undefined) return result;
    result = times(result, amount.least, amount.most);
  }
}

const AMOUNT = /\{(\d{1,4})(,(\d{0,4}))?\}/y;

function readAmount(
  reader: Reader,
): { readonly least: number; readonly most: number | undefined } | undefined {
  const sign = reader.text[reader.at];
  if (sign === '*' || sign === '+' || sign === '?') {
    reader.at += 1;
    return { least: sign === '+' ? 1 : 0, most: sign === '?' ? 1 : undefined };
  }
  if (sign !== '{') return undefined;
  AMOUNT.lastIndex = reader.at;
  const match = AMOUNT.exec(reader.text);
  if (match === null) throw new Unreadable('a brace');
  reader.at += match[0].length;
  const least = Number(match[1]);
  if (match[2] === undefined) return { least, most: least };
  const most = match[3] === '' ? undefined : Number(match[3]);
  if (most !== undefined && most < least) throw new Unreadable('repetition bounds out of order');
  return { least, most };
}

function times(piece: Piece, least: number, most: number | undefined): Piece {
  if (piece.length * Math.max(least, most ?? 1) > STEPS_MAX) throw new Unreadable('too long');
  if (piece.length === 0) return piece;
  const needed = Array.from({ length: least }, () => piece);
  if (most === undefined) {
    return inOrder(...needed, inOrder(fork(1, piece.length + 2), piece, jump(-piece.length - 1)));
  }
  const optional = Array.from({ length: most - least }, (_, index) => [
    fork(1, (most - least - index) * (piece.length + 1)),
    piece,
  ]);
  return inOrder(...needed, ...optional.flat());
}

function single(reader: Reader): Piece {
  const character = reader.text[reader.at] ?? '';
  reader.at += 1;
  switch (character) {
    case '(':
      return group(reader);
    case '^':
      return [{ kind: 'edge', edge: 'start' }];
    case '$':
      return [{ kind: 'edge', edge: 'end' }];
    case '.':
      return [{ kind: 'character', test: () => true }];
    case '[':
      return [{ kind: 'character', test: bracket(reader) }];
    case '\\':
      return [{ kind: 'character', test: escaped(reader) }];
    case '*':
    case '+':
    case '?':
    case '{':
      throw new Unreadable('nothing to repeat');
    default:
      return [{ kind: 'character', test: exactly(character) }];
  }
}

function group(reader: Reader): Piece {
  reader.groups += 1;
  reader.depth += 1;
  if (reader.depth > DEPTH_MAX) throw new Unreadable('too deep');
  const slot = reader.groups * 2;
  const inside = alternatives(reader);
  if (reader.text[reader.at] !== ')') throw new Unreadable('a parenthesis');
  reader.at += 1;
  reader.depth -= 1;
  return inOrder([{ kind: 'mark', slot }], inside, [{ kind: 'mark', slot: slot + 1 }]);
}

function exactly(character: string): Test {
  const wanted = character.charCodeAt(0);
  return (code) => code === wanted;
}

function matching(expression: RegExp): Test {
  return (code) => expression.test(String.fromCharCode(code));
}

const ESCAPES: ReadonlyMap<string, Test> = new Map([
  ['w', matching(/\w/)],
  ['W', matching(/\W/)],
  ['s', matching(/\s/)],
  ['S', matching(/\S/)],
]);

function escaped(reader: Reader): Test {
  const character = reader.text[reader.at];
  if (character === undefined) throw new Unreadable('trailing backslash');
  reader.at += 1;
  return ESCAPES.get(character) ?? exactly(character);
}

const CLASSES: ReadonlyMap<string, Test> = new Map([
  ['alpha', matching(/[a-z]/i)],
  ['digit', matching(/\d/)],
  ['alnum', matching(/[a-z\d]/i)],
  ['upper', matching(/[A-Z]/)],
  ['lower', matching(/[a-z]/)],
  ['space', matching(/\s/)],
  ['blank', matching(/[ \t]/)],
  ['punct', matching(/[!-/:-@[-`{-~]/)],
  ['xdigit', matching(/[\da-f]/i)],
]);

const CLASS = /\[:(\w+):\]/y;

/** Parses a bracket expression. A `]` at the very start is a literal character. */
function bracket(reader: Reader): Test {
  const { text } = reader;
  const isNegated = text[reader.at] === '^';
  if (isNegated) reader.at += 1;
  const tests: Test[] = [];
  const start = reader.at;
  while (text[reader.at] !== ']' || reader.at === start) {
    if (reader.at >= text.length) throw new Unreadable('a bracket');
    tests.push(bracketPart(reader));
  }
  reader.at += 1;
  const known = new Map<number, boolean>();
  return (code) => {
    const isMatch = known.get(code) ?? tests.some((test) => test(code)) !== isNegated;
    known.set(code, isMatch);
    return isMatch;
  };
}

function bracketPart(reader: Reader): Test {
  const { text } = reader;
  CLASS.lastIndex = reader.at;
  const named = CLASS.exec(text);
  if (named !== null) {
    const test = CLASSES.get(named[1] ?? '');
    if (test === undefined) throw new Unreadable('a class');
    reader.at += named[0].length;
    return test;
  }
  const from = text.charCodeAt(reader.at);
  const isRange = text[reader.at + 1] === '-' && (text[reader.at + 2] ?? ']') !== ']';
  const to = isRange ? text.charCodeAt(reader.at + 2) : from;
  if (to < from) throw new Unreadable('range out of order');
  reader.at += isRange ? 3 : 1;
  return (code) => code >= from && code <= to;
}
