/** Parses a tool's arguments as the original tools do: `-GQ`, `-nNAME`, `--name NAME`, `--name=NAME`. */
import { fail, nearestWord, ok, type Result } from '@holdfast/base';

export type ToolOption = {
  /** The option's spellings, current ones first and legacy ones last: `-n --name --attr-name`. */
  readonly spelled: string;
  /** The placeholder for the option's argument, such as `NAME`, or `[NAME]` if it is optional. */
  readonly value?: string;
  /** The text for --help. An option without help text is hidden. */
  readonly help?: string;
  /** If set, a call with this option fails. The text gives the reason or an alternative. */
  readonly refusal?: string;
  /**
   * The unsupported option that this one qualifies. Without that option, the original tool runs the call as if this one
   * were absent. Holdfast does the same, and prints a warning.
   */
  readonly qualifies?: string;
};

export type OptionTable = Readonly<Record<string, ToolOption>>;

export type GivenOption<Name extends string = string> = {
  readonly name: Name;
  readonly value: string | undefined;
};

export type ToolOptions<Name extends string = string> = {
  readonly has: (name: Name) => boolean;
  /** Returns the last value given, or undefined if the option is absent or has no value. */
  readonly text: (name: Name) => string | undefined;
  /** All options in command-line order. Among mutually exclusive options, the last one wins. */
  readonly given: readonly GivenOption<Name>[];
  /** Returns whichever of these options was given last. */
  readonly last: <Some extends Name>(...names: readonly Some[]) => Some | undefined;
  /** The positional arguments. */
  readonly words: readonly string[];
};

type Reading = { readonly given: GivenOption[]; readonly words: string[] };
type Known = ReadonlyMap<string, readonly [name: string, option: ToolOption]>;

const knownSpellings = new WeakMap<OptionTable, Known>();

/** Parses `argv`. Error messages match the text that the original tools print after the command name. */
export function readOptions<Table extends OptionTable>(
  argv: readonly string[],
  table: Table,
  hasOptionsFirst = false,
): Result<ToolOptions<keyof Table & string>, string> {
  const known = knownSpellings.get(table) ?? spellings(table);
  knownSpellings.set(table, known);
  const reading: Reading = { given: [], words: [] };
  const rest = [...argv];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (word === '--') {
      reading.words.push(...rest.splice(0));
      break;
    }
    const fault = word.startsWith('--')
      ? readLong(word, rest, known, reading)
      : /^-./.test(word)
        ? readShort(word, rest, known, reading)
        : void reading.words.push(word);
    if (fault !== undefined) return fail(fault);
    if (hasOptionsFirst && reading.words.length > 0) reading.words.push(...rest.splice(0));
  }
  return ok(toolOptionsOf(reading));
}

export function toolOptionsOf<Name extends string>({ given, words }: Reading): ToolOptions<Name> {
  const all = given as GivenOption<Name>[];
  return {
    has: (name) => all.some((each) => each.name === name),
    text: (name) => all.findLast((each) => each.name === name)?.value,
    last: (...names) => {
      const found = all.findLast((each) => names.some((name) => name === each.name));
      return names.find((name) => name === found?.name);
    },
    given: all,
    words,
  };
}

function spellings(table: OptionTable): Known {
  const known = new Map<string, readonly [string, ToolOption]>();
  for (const [name, option] of Object.entries(table))
    for (const spelling of option.spelled.split(' '))
      if (!known.has(spelling)) known.set(spelling, [name, option]);
  return known;
}

function readLong(
  word: string,
  rest: string[],
  known: Known,
  { given }: Reading,
): string | undefined {
  const at = word.indexOf('=');
  const spelling = at < 0 ? word : word.slice(0, at);
  // The original tools have a `--help-GROUP` option for each group of options.
  const found = known.get(spelling.startsWith('--help-') ? '--help' : spelling);
  if (found === undefined) return unknown(spelling, known);
  const [name, option] = found;
  if (option.value === undefined) {
    given.push({ name, value: undefined });
    return at < 0 ? undefined : `${spelling} takes no value`;
  }
  const value = at < 0 ? nextValue(option.value, rest) : word.slice(at + 1);
  given.push({ name, value });
  return value === undefined && isRequired(option.value)
    ? `Missing argument for ${spelling}`
    : undefined;
}

/**
 * Parses one or more short options after a single dash. The rest of the argument is the value of the first option
 * that takes one.
 */
function readShort(
  word: string,
  rest: string[],
  known: Known,
  { given }: Reading,
): string | undefined {
  for (let at = 1; at < word.length; at += 1) {
    const spelling = `-${word.charAt(at)}`;
    const found = known.get(spelling);
    if (found === undefined) return unknown(spelling, known);
    const [name, { value: kind }] = found;
    if (kind === undefined) {
      given.push({ name, value: undefined });
      continue;
    }
    const attached = word.slice(at + 1).replace(/^=/, '');
    const value = attached === '' ? nextValue(kind, rest) : attached;
    given.push({ name, value });
    return value === undefined && isRequired(kind) ? `Missing argument for ${spelling}` : undefined;
  }
  return undefined;
}

/**
 * Takes an option's value from the next argument. An optional value is not taken if that argument starts with a dash.
 */
function nextValue(kind: string, rest: string[]): string | undefined {
  return isRequired(kind) || rest[0]?.startsWith('-') === false ? rest.shift() : undefined;
}

function isRequired(kind: string): boolean {
  return !kind.startsWith('[');
}

function unknown(spelling: string, known: Known): string {
  const near = spelling.length > 2 ? nearestWord(spelling, known.keys()) : undefined;
  return `Unknown option ${spelling}${near === undefined ? '' : ` (did you mean ${near}?)`}`;
}
