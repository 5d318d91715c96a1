/** A strict parser for command-line options. It reports unknown options and suggests the closest known one. */
import { fail, ok, type Result } from './result.ts';
import { nearestWord } from './nearest-word.ts';

/** The value that an option takes: none, any text, one of a set of choices, or an integer in a range. */
export type ProgramOptionKind =
  | 'flag'
  | 'text'
  | { readonly oneOf: readonly string[] }
  | { readonly from: number; readonly to: number };

export type ProgramOptions<Option extends string> = {
  readonly has: (option: Option) => boolean;
  readonly text: (option: Option) => string | undefined;
  readonly number: (option: Option) => number | undefined;
};

/** Parses `--option value` and `--flag`, or returns an error message. If an option is repeated, the last value wins. */
export function parseProgramOptions<Option extends string>(
  words: readonly string[],
  kinds: Readonly<Record<Option, ProgramOptionKind>>,
): Result<ProgramOptions<Option>, string> {
  const known = new Map<string, ProgramOptionKind>(Object.entries(kinds));
  const given = new Map<string, string>();
  for (let index = 0; index < words.length; index += 1) {
    const option = words[index] ?? '';
    const kind = known.get(option);
    if (kind === undefined) return fail(`unknown option ${option}${hint(option, known.keys())}`);
    if (kind !== 'flag') index += 1;
    const value = kind === 'flag' ? '' : words[index];
    const expected = value === undefined ? 'a value' : expectedOf(kind, value);
    if (expected !== undefined)
      return fail(`${`${option} ${value ?? ''}`.trim()}: expected ${expected}`);
    given.set(option, value ?? '');
  }
  const text = (option: Option): string | undefined => given.get(option);
  const number = (option: Option): number | undefined => {
    const value = given.get(option);
    return value === undefined ? undefined : Number(value);
  };
  return ok({ has: (option) => given.has(option), text, number });
}

function hint(word: string, known: Iterable<string>): string {
  const near = nearestWord(word, known);
  return near === undefined ? '' : `; did you mean ${near}?`;
}

/** Returns a description of the expected value, or undefined if `value` is valid. */
function expectedOf(kind: ProgramOptionKind, value: string): string | undefined {
  if (typeof kind === 'string') return undefined;
  if ('oneOf' in kind)
    return kind.oneOf.includes(value) ? undefined : `one of ${kind.oneOf.join(', ')}`;
  const number = /^\d{1,15}$/.test(value) ? Number(value) : NaN;
  const { from, to } = kind;
  return number >= from && number <= to ? undefined : `an integer from ${from} to ${to}`;
}
