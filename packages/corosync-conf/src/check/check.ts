/** Validates a parsed file against the schema of known names, and converts each value to its type. */
import { nearestWord, ownValue } from '@holdfast/base';
import { addFault, addRefusal, addWarning, type ConfFindings } from '../fault.ts';
import {
  confKeyRule,
  type KeyRule,
  type KeyType,
  COROSYNC_CONF_SCHEMA,
  type CorosyncSectionRule,
} from '../schema.ts';
import type { ConfEntry, ConfSection } from '../syntax.ts';

/** A value and the line it was read from. */
export type ConfValue<Value> = { readonly value: Value; readonly line: number };

/** One section, or all sections of the same name merged, with every value converted to its type. */
export type CheckedSection = {
  readonly name: string;
  readonly line: number;
  readonly integers: ReadonlyMap<string, ConfValue<number>>;
  readonly texts: ReadonlyMap<string, ConfValue<string>>;
  readonly blocks: readonly CheckedSection[];
};

/** Validates the whole file. Unknown or malformed settings are errors, and settings without effect are warnings. */
export function checkCorosyncConfFile(root: ConfSection, found: ConfFindings): CheckedSection {
  return checkSection(root, COROSYNC_CONF_SCHEMA, '', found);
}

/** Returns all sections called `name` merged into one. If a key is repeated, the last value wins (rule T6.5). */
export function mergedSections(parent: CheckedSection, name: string): CheckedSection | undefined {
  const same = parent.blocks.filter((block) => block.name === name);
  const [first] = same;
  if (first === undefined) return undefined;
  return {
    name,
    line: first.line,
    integers: new Map(same.flatMap((block) => [...block.integers])),
    texts: new Map(same.flatMap((block) => [...block.texts])),
    blocks: same.flatMap((block) => block.blocks),
  };
}

function checkSection(
  section: ConfSection,
  rule: CorosyncSectionRule,
  path: string,
  found: ConfFindings,
): CheckedSection {
  const integers = new Map<string, ConfValue<number>>();
  const texts = new Map<string, ConfValue<string>>();
  const seen = new Map<string, number>();
  for (const entry of section.entries) {
    const keyRule = confKeyRule(rule, entry.key);
    if (keyRule === undefined) {
      unknownKey(entry, rule, path, found);
      continue;
    }
    const earlier = seen.get(entry.key);
    if (earlier !== undefined) {
      const place = { line: entry.line, key: path + entry.key };
      addWarning(found, place, `was already set on line ${earlier}; the last value is used`);
    }
    seen.set(entry.key, entry.line);
    readValue(entry, keyRule, path, { integers, texts, found });
  }
  const blocks: CheckedSection[] = [];
  for (const child of section.sections) {
    const childRule = ownValue(rule.sections, child.name);
    if (childRule === undefined) unknownSection(child, rule, path, found);
    else if (childRule.free) {
      const place = { line: child.line, key: path + child.name };
      addWarning(found, place, `has no effect: it ${childRule.unused ?? 'is free text'}`);
    } else blocks.push(checkSection(child, childRule, `${path}${child.name}.`, found));
  }
  return { name: section.name, line: section.line, integers, texts, blocks };
}

type Sink = {
  readonly integers: Map<string, ConfValue<number>>;
  readonly texts: Map<string, ConfValue<string>>;
  readonly found: ConfFindings;
};

function readValue(entry: ConfEntry, rule: KeyRule, path: string, sink: Sink): void {
  const { key, value, line } = entry;
  const place = { line, key: path + key, value };
  const { type } = rule;
  switch (type.kind) {
    case 'integer':
      readInteger(entry, rule, type, { path, sink });
      break;
    case 'word':
      readWord(entry, rule, type, { path, sink });
      break;
    case 'text':
    case 'secret':
      sink.texts.set(key, { value, line });
      break;
  }
  if (rule.unused !== undefined) {
    addWarning(sink.found, place, `has no effect: it ${rule.unused}`);
  }
}

function readWord(
  { key, value, line }: ConfEntry,
  { isLate }: KeyRule,
  { words, tolerated = {}, otherwise, ignoresCase = false }: KeyType & { kind: 'word' },
  { path, sink }: { readonly path: string; readonly sink: Sink },
): void {
  const place = { line, key: path + key, value };
  const word = ignoresCase ? value.toLowerCase() : value;
  const meant = ownValue(tolerated, word);
  const read = words.includes(word) || meant !== undefined ? word : otherwise;
  if (read !== undefined) sink.texts.set(key, { value: read, line });
  if (words.includes(word)) return;
  const choices = words.join(', ');
  if (meant !== undefined) {
    const what = 'is rejected by Corosync, which reads the same file';
    addWarning(sink.found, place, what, `use ${meant}`);
  } else if (otherwise !== undefined) {
    const what = `is not a valid value (${choices}) and is treated as ${otherwise}`;
    addWarning(sink.found, place, what, `use ${words.join(' or ')}`);
  } else {
    const wayOut = didYouMean(value, words) ?? `use one of: ${choices}`;
    const add = isLate ? addRefusal : addFault;
    add(sink.found, place, `is not a valid value (${choices})`, wayOut);
  }
}

function readInteger(
  { key, value, line }: ConfEntry,
  { isLate }: KeyRule,
  { min, max }: KeyType & { kind: 'integer' },
  { path, sink }: { readonly path: string; readonly sink: Sink },
): void {
  const number = /^[+-]?\d+$/.test(value) ? Number(value) : Number.NaN;
  if (number >= min && number <= max) {
    sink.integers.set(key, { value: number, line });
    return;
  }
  const given = value === '' ? 'has no value; it must be' : 'is not';
  const what = `${given} a whole number from ${min} to ${max}`;
  const add = isLate ? addRefusal : addFault;
  add(sink.found, { line, key: path + key, value }, what, integerHint(value));
}

function integerHint(value: string): string {
  if (value.includes('#')) return 'put the comment on its own line';
  if (/^(yes|on|true)$/i.test(value)) return 'write 1';
  if (/^(no|off|false)$/i.test(value)) return 'write 0';
  if (/^\d+\s*(ms|s|sec|m|min)$/i.test(value))
    return 'give the value in milliseconds, without a unit';
  return 'use digits only';
}

/**
 * Reports an unknown key. A key that resembles a known one prevents the daemon from starting, because the intended
 * setting would otherwise be silently ignored. Any other unknown key only produces a warning, because Corosync
 * tolerates it too.
 */
function unknownKey(
  entry: ConfEntry,
  rule: CorosyncSectionRule,
  path: string,
  found: ConfFindings,
): void {
  const place = { line: entry.line, key: path + entry.key };
  const within = path === '' ? 'at the top level' : `in ${path.slice(0, -1)}`;
  const home = homeOf(entry.key);
  const meant =
    didYouMean(entry.key, Object.keys(rule.keys)) ??
    (rule.keyPrefix === undefined ? undefined : `name each command ${rule.keyPrefix}NAME`);
  const wayOut = home === undefined ? meant : `move it into ${home}`;
  const what = `is not a known key ${within}`;
  if (rule.isClosed) addFault(found, place, what, wayOut ?? 'remove the line');
  else if (wayOut === undefined) addWarning(found, place, what, 'remove the line');
  else if (home === undefined && isDispensable(entry.key, rule))
    addWarning(found, place, what, wayOut);
  else addRefusal(found, place, what, wayOut);
}

/** Returns true if the key that was probably meant would have no effect, or only repeats the node list. */
function isDispensable(key: string, { keys }: CorosyncSectionRule): boolean {
  const meant = nearestWord(key, Object.keys(keys));
  return meant === 'bindnetaddr' || (meant !== undefined && keys[meant]?.unused !== undefined);
}

function unknownSection(
  child: ConfSection,
  rule: CorosyncSectionRule,
  path: string,
  found: ConfFindings,
): void {
  const place = { line: child.line, key: path + child.name };
  const within =
    path === '' ? 'a known top-level section' : `a known subsection of ${path.slice(0, -1)}`;
  const misplaced =
    path !== '' && ownValue(COROSYNC_CONF_SCHEMA.sections, child.name) !== undefined;
  const wayOut = misplaced
    ? 'close the preceding section first'
    : didYouMean(child.name, Object.keys(rule.sections));
  if (wayOut === undefined) addWarning(found, place, `is not ${within}`, 'remove it');
  else addRefusal(found, place, `is not ${within}`, wayOut);
}

/** Returns the section that a key belongs to, or undefined if the key is not valid in exactly one section. */
function homeOf(key: string): string | undefined {
  const homes: string[] = [];
  const search = (rule: CorosyncSectionRule, path: string): void => {
    if (path !== '' && ownValue(rule.keys, key) !== undefined) homes.push(path);
    for (const [name, child] of Object.entries(rule.sections)) {
      search(child, path === '' ? name : `${path}.${name}`);
    }
  };
  search(COROSYNC_CONF_SCHEMA, '');
  return homes.length === 1 ? homes[0] : undefined;
}

function didYouMean(word: string, known: Iterable<string>): string | undefined {
  const near = nearestWord(word, known);
  return near === undefined ? undefined : `did you mean "${near}"?`;
}
