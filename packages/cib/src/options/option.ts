/** The definition of a configuration option: its names, its type and its default. */
import type { Milliseconds, Score } from '@holdfast/base';
import {
  integerPrefix,
  parseBoolean,
  parseRole,
  parseDurationLeniently,
  parseCibScore,
  type Role,
} from '../model/literals.ts';
import { isTimeZone } from '../rules/time-zone.ts';

/**
 * The type of an option. With `duration-or-auto`, a negative number lets the cluster choose. A list gives the allowed
 * values in lowercase.
 */
export type OptionType =
  | 'boolean'
  | 'check'
  | 'duration'
  | 'duration-or-auto'
  | 'integer'
  | 'paths'
  | 'positive-integer'
  | 'role'
  | 'score'
  | 'text'
  | 'time-zone'
  | readonly string[];

export type CibOption<
  Name extends string = string,
  Type extends OptionType = OptionType,
  Fallback extends string = string,
> = {
  readonly name: Name;
  readonly aliases: readonly string[];
  /** The name and its aliases. If several are set, the first in this list takes precedence. */
  readonly spellings: readonly string[];
  readonly type: Type;
  /** Maps legacy values to their current equivalents. */
  readonly oldWords: ReadonlyMap<string, string>;
  /** The default as it would be written, or an empty string if there is none. */
  readonly fallback: Fallback;
  /** The value to use if the configured one cannot be parsed. Undefined if that is simply the default. */
  readonly unreadable: string | undefined;
  readonly meaning: string;
};

const NO_WORDS: ReadonlyMap<string, string> = new Map();

export function defineOption<
  const Name extends string,
  const Type extends OptionType,
  const Fallback extends string,
>(name: Name, type: Type, fallback: Fallback, meaning: string): CibOption<Name, Type, Fallback> {
  const plain = { aliases: [], spellings: [name], oldWords: NO_WORDS, unreadable: undefined };
  return { name, type, fallback, meaning, ...plain };
}

/**
 * Adds aliases to an option. Newer names (`fencing-…`) take precedence over the usual name, which takes precedence
 * over older ones.
 */
export function withOptionAliases<Of extends CibOption>(aliases: readonly string[], of: Of): Of {
  const newer = aliases.filter((alias) => alias.startsWith('fencing-'));
  const older = aliases.filter((alias) => !alias.startsWith('fencing-'));
  return { ...of, aliases, spellings: [...newer, of.name, ...older] };
}

export function withLegacyOptionValues<Of extends CibOption>(
  oldWords: Readonly<Record<string, string>>,
  of: Of,
): Of {
  return { ...of, oldWords: new Map(Object.entries(oldWords)) };
}

export function withUnreadableOptionValue<Of extends CibOption>(unreadable: string, of: Of): Of {
  return { ...of, unreadable };
}

/** The parsed value type for an option type. */
export type CibOptionValueOf<Type extends OptionType> = Type extends 'boolean'
  ? boolean
  : Type extends 'duration'
    ? Milliseconds
    : Type extends 'duration-or-auto'
      ? Milliseconds | 'auto'
      : Type extends 'integer' | 'positive-integer'
        ? number
        : Type extends 'role'
          ? Role
          : Type extends 'score'
            ? Score
            : Type extends readonly (infer Word)[]
              ? Word
              : string;

export type OptionValue = CibOptionValueOf<OptionType>;

/** Finds an option by name or alias. `_` is accepted in place of `-`, as in legacy names. */
export function findOption(table: readonly CibOption[], name: string): CibOption | undefined {
  const dashed = name.replaceAll('_', '-');
  for (const each of table) {
    if (each.name === name || each.name === dashed || each.aliases.includes(name)) return each;
  }
  return undefined;
}

/** Parses `text` as leniently as the cluster does. Returns undefined if it is not a valid value for the option. */
export function parseOptionValue(
  { type, oldWords }: Pick<CibOption, 'type' | 'oldWords'>,
  text: string,
): OptionValue | undefined {
  const today = oldWords.size === 0 ? undefined : oldWords.get(text.toLowerCase());
  return readAs(type, today ?? text);
}

function readAs(type: OptionType, text: string): OptionValue | undefined {
  switch (type) {
    case 'check':
    case 'text':
      return text;
    case 'paths':
      return pathList(text);
    case 'time-zone':
      return isTimeZone(text) ? text : undefined;
    case 'boolean':
      return parseBoolean(text);
    case 'duration':
      return parseDurationLeniently(text);
    case 'duration-or-auto':
      return /^\s*-\d/.test(text) ? 'auto' : parseDurationLeniently(text);
    case 'integer':
      return integerPrefix(text);
    case 'positive-integer':
      return positiveInteger(text);
    case 'role':
      return parseRole(text);
    case 'score':
      return parseCibScore(text);
    default:
      return wordOf(type, text);
  }
}

function pathList(text: string): string | undefined {
  return /(^|[\s,])[^\s,/]|\*/.test(text) ? undefined : text;
}

function positiveInteger(text: string): number | undefined {
  return /^\+?0*[1-9]\d{0,8}$/.test(text) ? Number(text) : undefined;
}

function wordOf(words: readonly string[], text: string): string | undefined {
  const lower = text.toLowerCase();
  return words.includes(lower) ? lower : undefined;
}
