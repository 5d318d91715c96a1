/** Lists every accepted spelling of a value of each type, with its meaning. */
import type { CibOption, OptionType } from '@holdfast/cib';

export type Spelling = readonly [written: string, meaning: unknown];

/** One option under one of its names. To check another option table, add its rows to the list. */
export type Row<Name extends string> = {
  readonly option: Name;
  readonly name: string;
  readonly spellings: readonly Spelling[];
};

export function rowsOf<Name extends string>(
  table: readonly CibOption<Name>[],
): readonly Row<Name>[] {
  return table.flatMap((option) =>
    namesOf(option).map((name) => ({
      option: option.name,
      name,
      spellings: [...spellingsOf(option.type), ...oldWordsOf(option)],
    })),
  );
}

/** Returns the option's name, its aliases, and the form with underscores that old configurations use. */
function namesOf({ name, spellings }: CibOption): readonly string[] {
  return UNDERSCORED.has(name) ? [...spellings, name.replaceAll('-', '_')] : spellings;
}

const UNDERSCORED: ReadonlySet<string> = new Set([
  'no-quorum-policy',
  'stonith-enabled',
  'stonith-action',
  'startup-fencing',
  'symmetric-cluster',
]);

const TRUE = ['true', 'yes', 'on', 'y', '1'];
const FALSE = ['false', 'no', 'off', 'n', '0'];

function inEveryCase(word: string): readonly string[] {
  return [word, word.toUpperCase(), word.charAt(0).toUpperCase() + word.slice(1)];
}

const DURATIONS: readonly Spelling[] = [
  ['15', 15_000],
  ...['15s', '15S', '15sec', '15 seconds', '15000ms', '15000msec', '15000000us', 'PT15S'].map(
    (text): Spelling => [text, 15_000],
  ),
  ...['2m', '2min', '2minutes', '2 Minutes', '120', 'PT2M'].map((text): Spelling => [
    text,
    120_000,
  ]),
  ...['1h', '1hr', '1hour', 'PT1H'].map((text): Spelling => [text, 3_600_000]),
];

function spellingsOf(type: OptionType): readonly Spelling[] {
  switch (type) {
    case 'boolean':
      return [
        ...TRUE.flatMap(inEveryCase).map((text): Spelling => [text, true]),
        ...FALSE.flatMap(inEveryCase).map((text): Spelling => [text, false]),
      ];
    case 'duration':
      return DURATIONS;
    case 'duration-or-auto':
      return [...DURATIONS, ['-1', 'auto']];
    case 'integer':
      return [
        ['0', 0],
        ['7', 7],
      ];
    case 'positive-integer':
      return [['7', 7]];
    case 'role':
      return [
        ...inEveryCase('stopped').map((text): Spelling => [text, 'Stopped']),
        ...inEveryCase('master').map((text): Spelling => [text, 'Promoted']),
        ...inEveryCase('slave').map((text): Spelling => [text, 'Unpromoted']),
      ];
    case 'score':
      return [
        ['INFINITY', 1_000_000],
        ['+INFINITY', 1_000_000],
        ['-INFINITY', -1_000_000],
        ['-5', -5],
      ];
    case 'time-zone':
      return ['Europe/Berlin', '+09:00'].map((text): Spelling => [text, text]);
    case 'paths':
      return [['/etc/a /etc/b', '/etc/a /etc/b']];
    case 'check':
    case 'text':
      return [['word', 'word']];
    default:
      return type.flatMap((word) => inEveryCase(word).map((text): Spelling => [text, word]));
  }
}

function oldWordsOf({ oldWords, type }: CibOption): readonly Spelling[] {
  const meaning = (word: string): unknown => (type === 'boolean' ? word === 'true' : word);
  return [...oldWords].flatMap(([old, word]) =>
    inEveryCase(old).map((text): Spelling => [text, meaning(word)]),
  );
}
