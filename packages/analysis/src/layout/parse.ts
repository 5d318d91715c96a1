/** Parses a wiring file. Each line has the form `KIND NAME KEY=VALUE …`. */
import {
  explainOddCharacter,
  fail,
  nearestWord,
  ok,
  parseDuration,
  type Result,
} from '@holdfast/base';
import { normalizeOutlet } from '@holdfast/fencing';
import {
  type Layout,
  type Link,
  newPart,
  type Part,
  PART_KINDS,
  type PartKind,
  type Supply,
  TIME_NAMES,
  type Times,
  type WiringError,
} from './model.ts';

const CHARACTERS_MAX = 100_000;
const STATEMENTS_MAX = 200;
const DURATION_MS_MAX = 30 * 60_000;
const WATCHDOG_MS = { least: 2000, most: 600_000 };
const LINK_MAX = 7;
/** Longer values are shortened in error messages. */
const QUOTED_MAX = 40;

type Keyword = PartKind | 'link' | 'times';

const KEYS: Readonly<Record<Keyword, readonly string[]>> = {
  feed: ['power'],
  ups: ['power'],
  pdu: ['power', 'network', 'device'],
  switch: ['power', 'network'],
  cable: ['between'],
  node: ['power', 'network', 'watchdog'],
  bmc: ['node', 'network', 'device'],
  controller: ['power', 'network', 'device'],
  arbitrator: ['power', 'network', 'node'],
  disk: ['power', 'network'],
  link: ['via', 'carries'],
  times: TIME_NAMES,
};

const KEYWORDS: readonly Keyword[] = [...PART_KINDS, 'link', 'times'];

type Statement = {
  readonly line: number;
  readonly keyword: Keyword;
  readonly name: string;
  readonly values: ReadonlyMap<string, string>;
};

export function parseWiring(text: string): Result<Layout, readonly WiringError[]> {
  const lines = text.length > CHARACTERS_MAX ? undefined : logicalLines(text);
  if (lines === undefined || lines.length > STATEMENTS_MAX) {
    const limits = `${STATEMENTS_MAX} statements and ${CHARACTERS_MAX} characters`;
    return fail([{ line: undefined, text: `the file is too large; the limit is ${limits}` }]);
  }
  if (lines.length === 0)
    return fail([
      {
        line: undefined,
        text: 'the file describes nothing; create one to start from with --print-wiring',
      },
    ]);
  const layout: Draft = { parts: [], links: [], times: {} };
  const errors = lines.flatMap(({ line, words }) => {
    const statement = readStatement(line, words);
    const error = statement.ok ? addStatement(layout, statement.value) : statement.fault;
    return error === undefined ? [] : [{ line, text: error }];
  });
  return errors.length > 0 ? fail(errors) : ok(layout);
}

type Draft = { parts: Part[]; links: Link[]; times: Partial<Record<keyof Times, number>> };

/** Returns the words of each statement. Comments and quotes are removed, and continued lines are joined. */
function logicalLines(text: string): readonly { line: number; words: readonly string[] }[] {
  const found: { line: number; text: string }[] = [];
  let isContinued = false;
  for (const [index, raw] of text.split(/\r\n|\r|\n/).entries()) {
    const content = raw
      .replace(/#.*/s, '')
      .replace(/["'\u2018\u2019\u201c\u201d]/g, '')
      .replace(/[;\uff0c]/g, ',')
      .trim();
    const last = isContinued ? found.at(-1) : undefined;
    isContinued = content.endsWith('\\');
    const own = isContinued ? content.slice(0, -1) : content;
    if (last !== undefined) last.text += ` ${own}`;
    else if (content !== '') found.push({ line: index + 1, text: own });
  }
  return found.map(({ line, text: joined }) => ({
    line,
    words: joined
      .replace(/\s+/g, ' ')
      .replace(/ ?([=,]) ?/g, '$1')
      .trim()
      .split(' '),
  }));
}

function readStatement(line: number, words: readonly string[]): Result<Statement, string> {
  const [first = '', ...rest] = words;
  const keyword = KEYWORDS.find((each) => each === first.toLowerCase());
  if (keyword === undefined)
    return fail(`${quote(first)} is not a kind of part; ${suggest(first, KEYWORDS)}`);
  const isNamed = keyword !== 'times' && keyword !== 'arbitrator';
  const name = isNamed ? (rest.shift() ?? '') : keyword;
  if (name === '' || name.includes('='))
    return fail(
      keyword === 'link'
        ? 'link needs a number, as in "link 0"'
        : `${keyword} needs a name, as in "${keyword} ${keyword}1"`,
    );
  const values = readValues(keyword, rest);
  return values.ok ? ok({ line, keyword, name, values: values.value }) : values;
}

function readValues(
  keyword: Keyword,
  words: readonly string[],
): Result<ReadonlyMap<string, string>, string> {
  const values = new Map<string, string>();
  const keys = KEYS[keyword];
  for (const word of words) {
    const [, written = '', value] = /^([^=]*)=(.*)$/s.exec(word) ?? [];
    const key = written.toLowerCase();
    if (value === undefined)
      return fail(
        `expected KEY=VALUE, found ${quote(word)}; ${keyword} takes ${keys.join(', ')}, and the items of a list are separated by commas`,
      );
    if (!keys.includes(key))
      return fail(`${keyword} has no setting ${quote(written)}; ${suggest(key, keys)}`);
    if (values.has(key)) return fail(`${key} is set twice; write one list, as in ${key}=a,b`);
    if (value.includes('=') || value.split(',').includes(''))
      return fail(
        `a value is missing in ${quote(word)}; add it, or remove the setting or the comma`,
      );
    values.set(key, value);
  }
  return ok(values);
}

/** Adds the statement to the layout, or returns an error message. */
function addStatement(layout: Draft, statement: Statement): string | undefined {
  const { keyword, line, name, values } = statement;
  if (keyword === 'times') return addTimes(layout, values);
  if (keyword === 'link') {
    if (!/^\d$/.test(name) || Number(name) > LINK_MAX)
      return `${quote(name)} is not a valid link number; use the N of ringN_addr, from 0 to ${LINK_MAX}`;
    layout.links.push({
      number: Number(name),
      line,
      via: listOf(values, 'via'),
      carries: listOf(values, 'carries'),
    });
    return undefined;
  }
  if (keyword !== 'node' && !/^[\p{L}\p{N}_][\p{L}\p{N}_.-]{0,62}$/u.test(name))
    return `${quote(name)} is not a valid name; use up to 63 letters, digits, periods, hyphens and underscores`;
  const watchdog = readWatchdog(values.get('watchdog'));
  if (!watchdog.ok) return watchdog.fault;
  layout.parts.push(
    newPart(keyword, name, {
      line,
      power: listOf(values, 'power').map(readSupply),
      network: listOf(values, keyword === 'cable' ? 'between' : 'network'),
      devices: listOf(values, 'device'),
      node: values.get('node'),
      watchdogMs: watchdog.value,
    }),
  );
  return undefined;
}

function addTimes({ times }: Draft, values: Statement['values']): string | undefined {
  for (const name of TIME_NAMES) {
    const value = values.get(name);
    if (value === undefined) continue;
    if (times[name] !== undefined) return `the ${name} time is set twice; remove one setting`;
    const duration = parseDuration(value);
    if (!duration.ok || duration.value > DURATION_MS_MAX)
      return `${name}=${quote(value)} is not a valid time; use a duration of up to 30min, such as 90s`;
    times[name] = duration.value;
  }
  return undefined;
}

function readWatchdog(value: string | undefined): Result<number | undefined, string> {
  if (value === undefined) return ok(undefined);
  if (value.toLowerCase() === 'none') return ok(0);
  const duration = parseDuration(value);
  return duration.ok && duration.value >= WATCHDOG_MS.least && duration.value <= WATCHDOG_MS.most
    ? duration
    : fail(`watchdog=${quote(value)} is not a valid timeout; use 2s to 600s, or none`);
}

function readSupply(text: string): Supply {
  const [source = '', ...outlet] = text.split(':');
  return { source, outlet: outlet.length === 0 ? undefined : normalizeOutlet(outlet.join(':')) };
}

function listOf(values: Statement['values'], key: string): readonly string[] {
  return [...new Set(values.get(key)?.split(','))];
}

/** Quotes a word from the file for an error message. */
export function quote(word: string): string {
  const shown = word.length > QUOTED_MAX ? `${word.slice(0, QUOTED_MAX)}…` : word;
  return `"${shown.replace(/\p{Cc}/gu, '?')}"${explainOddCharacter(word)}`;
}

/** Returns the fix for a word that is not among the known ones. */
export function suggest(word: string, known: readonly string[]): string {
  const nearest = nearestWord(word, known);
  return nearest === undefined ? `use one of ${known.join(', ')}` : `did you mean "${nearest}"?`;
}
