/** Parses a command's arguments according to its table, and reports any error in one sentence. */
import { didYouMean, fail, ok, parseDuration, parseScore, type Result } from '@holdfast/base';
import type {
  ShellArgument,
  ShellArgumentKind,
  ShellOption,
  ShellWordTable,
} from './command-table.ts';

/** Values keyed by the names that `run` uses, such as `hostKey` for `HOST-KEY` and `--host-key`. */
type Values = Record<string, unknown>;

/**
 * Parses the arguments and options. Options may appear anywhere before `--`. If several arguments are optional, a
 * word is assigned to the one whose choices or format it matches, so `move web 10m` has a lifetime but no node.
 */
export function readShellWords(
  table: ShellWordTable,
  words: readonly string[],
): Result<Readonly<Values>, string> {
  const values: Values = {};
  for (const { name, value, isRepeated } of table.options) {
    values[inputName(name)] = value === undefined ? false : isRepeated === true ? [] : undefined;
  }
  for (const { name, isRepeated } of table.arguments) {
    values[inputName(name)] = isRepeated === true ? [] : undefined;
  }
  const apart = words.flatMap((word) => splitShortOptions(table.options, word));
  const rest = takeOptions(table, apart, values);
  if (!rest.ok) return rest;
  const fault = takeArguments(table.arguments, rest.value, values);
  return fault === undefined ? ok(values) : fail(fault);
}

function inputName(name: string): string {
  return name
    .replace(/^--/, '')
    .toLowerCase()
    .replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());
}

/** Consumes the options and returns the remaining positional arguments. */
function takeOptions(
  table: ShellWordTable,
  words: readonly string[],
  values: Values,
): Result<readonly string[], string> {
  const needed = table.arguments.filter(({ isOptional }) => isOptional !== true).length;
  const takesAnyText = table.arguments.some(({ kind }) => kind === 'text');
  const rest: string[] = [];
  for (let at = 0; at < words.length; at += 1) {
    const word = words[at] ?? '';
    if (word === '--') return ok([...rest, ...words.slice(at + 1)]);
    const { name, joined } = splitOption(word);
    const option = findOption(table.options, name, rest.length >= needed);
    if (option !== undefined) {
      const isFollowed = option.value !== undefined && joined === undefined;
      if (isFollowed) at += 1;
      const fault = takeOption(option, isFollowed ? words[at] : joined, values);
      if (fault !== undefined) return fail(fault);
    } else if (takesAnyText || !/^(--[a-z]|-[a-z]$)/i.test(word)) rest.push(word);
    else return fail(`unknown option ${name}${didYouMean(name, optionNames(table.options))}`);
  }
  return ok(rest);
}

/**
 * Splits `-rfA` into `-r -f -A`, and `-i5` into `-i 5`. A word whose first letter is not an option is left unchanged.
 */
function splitShortOptions(options: readonly ShellOption[], word: string): readonly string[] {
  if (!/^-[^-]./.test(word)) return [word];
  const split: string[] = [];
  for (let at = 1; at < word.length; at += 1) {
    const option = options.find(({ short }) => short === `-${word.charAt(at)}`);
    if (option === undefined && at === 1) return [word];
    split.push(`-${word.charAt(at)}`);
    if (option?.value === undefined) continue;
    const value = word.slice(at + 1);
    return value === '' ? split : [...split, value];
  }
  return split;
}

/** Splits `--name=value`. */
function splitOption(word: string): { readonly name: string; readonly joined: string | undefined } {
  const [, name = word, joined] = /^(--[^=]+)=(.*)$/s.exec(word) ?? [];
  return { name, joined };
}

/**
 * Finds an option. A bare word such as `force` counts as an option only after all required arguments have been given.
 */
function findOption(
  options: readonly ShellOption[],
  typed: string,
  hasAllArguments: boolean,
): ShellOption | undefined {
  return options.find(
    ({ name, short, word }) =>
      typed === name || typed === short || (hasAllArguments && typed === word),
  );
}

function optionNames(options: readonly ShellOption[]): readonly string[] {
  return options.map(({ name }) => name);
}

function takeOption(
  { name, value, isRepeated }: ShellOption,
  text: string | undefined,
  values: Values,
): string | undefined {
  const key = inputName(name);
  if (value === undefined) {
    if (text !== undefined) return `${name} takes no value`;
    values[key] = true;
    return undefined;
  }
  if (text === undefined) return `${name} needs a value: ${expectedWord(value)}`;
  const read = readWord(value.kind, text);
  if (read === undefined) return `${name}: ${expectation(value, text)}`;
  if (isRepeated !== true && values[key] !== undefined) return `${name} was given more than once`;
  put(values, key, read.value, isRepeated);
  return undefined;
}

function put(values: Values, key: string, value: unknown, isRepeated: boolean | undefined): void {
  const before = values[key] as readonly unknown[] | undefined;
  values[key] = isRepeated === true ? [...(before ?? []), value] : value;
}

function takeArguments(
  table: readonly ShellArgument[],
  words: readonly string[],
  values: Values,
): string | undefined {
  // Arguments after a repeated argument take the last words, as in `save [ID …] FILE`.
  const repeated = table.findIndex(({ isRepeated }) => isRepeated === true);
  const after = repeated === -1 ? [] : table.slice(repeated + 1);
  // An optional one is recognized by its form instead, as in `standby [NODE …] [reboot|forever]`.
  const last = after.some(({ isOptional }) => isOptional === true) ? [] : after;
  const cut = Math.max(0, words.length - last.length);
  const first = table.slice(0, table.length - last.length);
  return (
    takeInOrder(first, words.slice(0, cut), values) ?? takeInOrder(last, words.slice(cut), values)
  );
}

function takeInOrder(
  table: readonly ShellArgument[],
  words: readonly string[],
  values: Values,
): string | undefined {
  let open = table;
  const given = new Set<ShellArgument>();
  for (const word of words) {
    const found = findArgument(open, word);
    if (found === undefined) {
      const [next] = open;
      return next === undefined ? `unexpected argument "${word}"` : expectation(next, word);
    }
    const { argument, value } = found;
    put(values, inputName(argument.name), value, argument.isRepeated);
    given.add(argument);
    if (argument.isRepeated !== true) open = open.filter((each) => each !== argument);
  }
  const missing = open.find((each) => each.isOptional !== true && !given.has(each));
  if (missing === undefined) return undefined;
  return `${expectedWord(missing)} is missing${missing.help === undefined ? '' : ` (${missing.help})`}`;
}

type FoundArgument = { readonly argument: ShellArgument; readonly value: unknown };

/** Returns the next argument, or a later one if the preceding ones are optional and the word fits it better. */
function findArgument(open: readonly ShellArgument[], word: string): FoundArgument | undefined {
  const needed = open.findIndex(({ isOptional }) => isOptional !== true);
  const within = needed === -1 ? open : open.slice(0, needed + 1);
  const fitting = within.flatMap((argument) => {
    const read = readWord(argument.kind, word);
    return read === undefined ? [] : [{ argument, value: read.value }];
  });
  return (
    fitting.find(({ argument }) => Array.isArray(argument.kind)) ??
    fitting.find(({ argument }) => !isFreeKind(argument.kind)) ??
    fitting[0]
  );
}

/** Returns true if this kind has no specific format and therefore accepts any word. */
function isFreeKind(kind: ShellArgumentKind): boolean {
  return typeof kind === 'string' && !(kind in FORMS);
}

/** The kinds that have a specific format, each with its parser and a description for error messages. */
const FORMS: Readonly<
  Record<string, { readonly read: (word: string) => Result<unknown, unknown>; expected: string }>
> = {
  duration: { read: parseDuration, expected: 'a duration such as 30s' },
  lifetime: {
    read: (word) => (parseDuration(word).ok ? ok(word) : fail(word)),
    expected: 'a lifetime such as 10m or PT1H',
  },
  score: {
    read: (word) => parseScore(word.replace(/^([+-]?)inf(inity)?$/i, '$1INFINITY')),
    expected: 'a score: a whole number, inf or -inf',
  },
  number: {
    read: (word) => (/^\d{1,15}$/.test(word) ? ok(Number(word)) : fail(word)),
    expected: 'a whole number',
  },
};

/** Parses a word, or returns undefined if it is not valid for this kind. */
function readWord(kind: ShellArgumentKind, word: string): { readonly value: unknown } | undefined {
  if (typeof kind === 'string') {
    const form = FORMS[kind];
    if (form === undefined) return word === '' && kind !== 'text' ? undefined : { value: word };
    const read = form.read(word);
    return read.ok ? { value: read.value } : undefined;
  }
  if (!('from' in kind)) {
    const found = kind.find((each) => each === word) ?? kind.find((each) => each === lower(word));
    return found === undefined ? undefined : { value: found };
  }
  const number = /^-?\d{1,15}$/.test(word) ? Number(word) : NaN;
  return number >= kind.from && number <= kind.to ? { value: number } : undefined;
}

function lower(word: string): string {
  return word.toLowerCase();
}

function expectedWord({ name, kind }: Pick<ShellArgument, 'name' | 'kind'>): string {
  return Array.isArray(kind) ? kind.join(' or ') : name;
}

function expectation(argument: Pick<ShellArgument, 'name' | 'kind'>, word: string): string {
  const { kind, name } = argument;
  if (typeof kind === 'string') return `expected ${FORMS[kind]?.expected ?? name}, found "${word}"`;
  if ('from' in kind)
    return `expected ${name}, a whole number from ${kind.from} to ${kind.to}, found "${word}"`;
  return `expected ${kind.join(' or ')}, found "${word}"${didYouMean(word, kind)}`;
}
