/**
 * `@holdfast/base/options` parses the command lines of Holdfast's programs with commander, from a table of options. It
 * is a separate entry point so that importing `@holdfast/base` does not load commander.
 */
import { Command, CommanderError, type ParseOptionsResult } from 'commander';
import { fail, ok, type Result } from './errors/result.ts';
import { didYouMean } from './text/nearest-word.ts';

/** The value that an option takes: none, any text, one of a set of choices, or an integer in a range. */
export type ProgramOptionKind =
  | 'flag'
  | 'text'
  | { readonly oneOf: readonly string[] }
  | { readonly from: number; readonly to: number };

export type ProgramOptions<Option extends string> = {
  readonly has: (option: Option) => boolean;
  /** Returns the last value of the option. */
  readonly text: (option: Option) => string | undefined;
  readonly number: (option: Option) => number | undefined;
  /** Returns all values of an option that may be repeated. */
  readonly texts: (option: Option) => readonly string[];
  /** The arguments that are not options. */
  readonly operands: readonly string[];
};

export type ProgramSyntax<Option extends string> = {
  /** The short forms of options, such as `{ '--help': '-h' }`. */
  readonly short?: Readonly<Partial<Record<Option, string>>>;
  readonly hasOperands?: boolean;
};

/** Parses `--option value`, `--option=value` and `--flag`, or returns an error message. */
export function parseProgramOptions<Option extends string>(
  args: readonly string[],
  kinds: Readonly<Record<Option, ProgramOptionKind>>,
  syntax: ProgramSyntax<NoInfer<Option>> = {},
): Result<ProgramOptions<Option>, string> {
  const known = new Map<string, ProgramOptionKind>(Object.entries(kinds));
  const parsed = splitArguments(args, known, syntax.short);
  if (parsed === undefined) return fail(`${args.at(-1) ?? ''}: expected a value`);
  const { given, operands, unknown } = parsed;
  const error = findValueError(args, known, given);
  if (error !== undefined) return fail(error);
  const [extra] = syntax.hasOperands === true ? unknown : [...operands, ...unknown];
  if (extra !== undefined) return fail(`unknown option ${extra}${didYouMean(extra, known.keys())}`);
  const texts = (name: Option): readonly string[] =>
    given.filter(({ option }) => option === name).map(({ value }) => value);
  return ok({
    has: (option) => texts(option).length > 0,
    text: (option) => texts(option).at(-1),
    number: (option) => texts(option).map(Number).at(-1),
    texts,
    operands,
  });
}

type GivenOption = { readonly option: string; readonly value: string };
type KnownOptions = ReadonlyMap<string, ProgramOptionKind>;

/** Returns undefined if the last argument is an option that lacks its value. */
function splitArguments(
  args: readonly string[],
  known: KnownOptions,
  shortNames: object = {},
): (ParseOptionsResult & { readonly given: readonly GivenOption[] }) | undefined {
  const short = new Map<string, unknown>(Object.entries(shortNames));
  const given: GivenOption[] = [];
  const program = new Command().exitOverride().configureOutput({ writeErr: () => undefined });
  for (const [option, kind] of known) {
    const names = [short.get(option), option].filter((name) => typeof name === 'string').join(', ');
    program.option(kind === 'flag' ? names : `${names} <value>`);
    program.on(`option:${option.slice('--'.length)}`, (value?: string) => {
      given.push({ option, value: value ?? '' });
    });
  }
  try {
    return { ...program.parseOptions([...args]), given };
  } catch (cause) {
    const isValueMissing =
      cause instanceof CommanderError && cause.code === 'commander.optionMissingArgument';
    if (!isValueMissing) throw cause;
    return undefined;
  }
}

function findValueError(
  args: readonly string[],
  known: KnownOptions,
  given: readonly GivenOption[],
): string | undefined {
  for (const { option, value } of given) {
    // Treat `--root --quiet` as a missing value. A value that starts with a dash must be written as `--root=-x`.
    const isOption = /^-\D/.test(value) && args.includes(value);
    const expected =
      expectedOf(known.get(option) ?? 'text', value) ?? (isOption ? 'a value' : undefined);
    if (expected !== undefined) return `${`${option} ${value}`.trim()}: expected ${expected}`;
  }
  return undefined;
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
