/** Changes a single value in the text of a corosync.conf, preserving comments, order and layout. */
import { fail, findUndecodedText, nearestWord, ok, type Result } from '@holdfast/base';
import { describeConfFault, newConfFindings } from '../fault.ts';
import { confKeyRule, COROSYNC_CONF_SCHEMA, type CorosyncSectionRule } from '../schema.ts';
import { type ConfEntry, parseSyntax, type ConfSection } from '../syntax.ts';

/** The edited text and the lines that were added or rewritten. */
export type EditedConf = { readonly text: string; readonly lines: readonly string[] };

type Path = { readonly sections: readonly string[]; readonly key: string };

/** Returns every value at `path` (such as `totem.token` or `nodelist.node.name`) in file order. */
export function getConfValues(text: string, path: string): Result<readonly string[], string> {
  const wanted = readPath(path);
  if (!wanted.ok) return wanted;
  const root = readTree(text);
  if (!root.ok) return root;
  const { sections, key } = wanted.value;
  const values = sectionsAt(root.value, sections).flatMap(({ entries }) =>
    entries.filter((entry) => entry.key === key).map(({ value }) => value),
  );
  return values.length > 0 ? ok(values) : fail(`${path} is not set`);
}

/**
 * Returns the text with `path` set to `value`. If several sections have that name, the zero-based `index` selects
 * one. A missing key is added to its section, and a missing section is appended to its parent or the file. The result
 * is not validated, so the caller must run `parseCorosyncConf` before writing it.
 */
export function setConfValue(
  text: string,
  path: string,
  value: string,
  index: number | undefined,
): Result<EditedConf, string> {
  const wanted = readPath(path);
  if (!wanted.ok) return wanted;
  if (/[\r\n{}]/.test(value)) return fail('a value must be a single line without braces');
  const root = parseTree(text);
  if (!root.ok) return root;
  const { sections, key } = wanted.value;
  const places = sectionsAt(root.value, sections);
  if (places.length === 0 && (index ?? 0) === 0)
    return addSections(text, root.value, wanted.value, value);
  if (places.length > 1 && index === undefined) {
    const name = sections.join('.');
    return fail(
      `there are ${places.length} ${name} sections; select one with an index, starting at 0`,
    );
  }
  const place = places[index ?? 0];
  if (place === undefined) {
    return fail(
      `no ${sections.join('.')} section has index ${index ?? 0}; the file has ${places.length}`,
    );
  }
  return ok(setKeyInSection(text, place, key, value));
}

/** Rewrites the line for `key` in `place`, or adds one if the key is not set. */
export function setKeyInSection(
  text: string,
  place: ConfSection,
  key: string,
  value: string,
): EditedConf {
  const lines = text.split('\n');
  // If a key is repeated, the last value wins (rule T6.5).
  const old = place.entries.filter((entry) => entry.key === key).at(-1);
  if (old !== undefined) {
    const line = `${indentOf(lines[old.line - 1])}${key}: ${value}`;
    return replaced(lines, old.line - 1, 1, [line]);
  }
  const last: ConfEntry | undefined = place.entries.at(-1);
  const after = last?.line ?? place.line;
  const indent =
    last === undefined ? `${indentOf(lines[place.line - 1])}  ` : indentOf(lines[last.line - 1]);
  return replaced(lines, after, 0, [`${indent}${key}: ${value}`]);
}

/** Returns the text with `key` removed from `place`. */
export function removeKeyFromSection(text: string, place: ConfSection, key: string): string {
  const gone = new Set(place.entries.filter((entry) => entry.key === key).map(({ line }) => line));
  return text
    .split('\n')
    .filter((_, index) => !gone.has(index + 1))
    .join('\n');
}

/** Returns the text without `quorum.wait_for_all: 0`. */
export function withDefaultWaitForAll(text: string): Result<string, string> {
  const root = parseTree(text);
  if (!root.ok) return root;
  const [quorum] = sectionsAt(root.value, ['quorum']);
  const values = getConfValues(text, 'quorum.wait_for_all');
  const isOff = quorum !== undefined && values.ok && values.value.at(-1) === '0';
  return ok(isOff ? removeKeyFromSection(text, quorum, 'wait_for_all') : text);
}

/** Returns the tree of a text that is to be edited. Writing it would destroy the bytes that were not decoded. */
export function parseTree(text: string): Result<ConfSection, string> {
  const undecoded = findUndecodedText(text);
  return undecoded === undefined ? readTree(text) : fail(`corosync.conf: ${undecoded}`);
}

/** Parses the text into a tree, or returns the first syntax error. */
function readTree(text: string): Result<ConfSection, string> {
  const found = newConfFindings('corosync.conf');
  const { root, balanced } = parseSyntax(text, found);
  const [first] = found.faults;
  if (first !== undefined || !balanced) {
    return fail(first === undefined ? 'the braces do not match' : describeConfFault(first));
  }
  return ok(root);
}

/** Returns all sections at a path, in file order. */
export function sectionsAt(root: ConfSection, path: readonly string[]): readonly ConfSection[] {
  return path.reduce<readonly ConfSection[]>(
    (places, name) =>
      places.flatMap(({ sections }) => sections.filter((section) => section.name === name)),
    [root],
  );
}

/** Creates the missing sections of the path inside the deepest one that exists. */
function addSections(
  text: string,
  root: ConfSection,
  path: Path,
  value: string,
): Result<EditedConf, string> {
  const there = path.sections.findLastIndex(
    (_, depth) => sectionsAt(root, path.sections.slice(0, depth + 1)).length > 0,
  );
  const parent = sectionsAt(root, path.sections.slice(0, there + 1)).at(-1) ?? root;
  const missing = path.sections.slice(there + 1);
  const lines = text.split('\n');
  if (lines.at(-1) === '' && parent === root) lines.pop();
  const depth = parent === root ? '' : `${indentOf(lines[parent.line - 1])}  `;
  const open = missing.map((name, level) => `${depth}${'  '.repeat(level)}${name} {`);
  const key = `${depth}${'  '.repeat(missing.length)}${path.key}: ${value}`;
  const close = missing.map((_, level) => `${depth}${'  '.repeat(missing.length - 1 - level)}}`);
  const added = [...open, key, ...close];
  const edited = replaced(lines, parent === root ? lines.length : parent.end - 1, 0, added);
  return ok(parent === root ? { ...edited, text: `${edited.text}\n` } : edited);
}

function replaced(
  lines: readonly string[],
  at: number,
  count: number,
  added: readonly string[],
): EditedConf {
  return { text: lines.toSpliced(at, count, ...added).join('\n'), lines: added };
}

function indentOf(line: string | undefined): string {
  return /^[ \t]*/.exec(line ?? '')?.[0] ?? '';
}

/** Parses a dotted path and validates it against the schema, so that a typo is never written to the file. */
function readPath(path: string): Result<Path, string> {
  const sections = path.split('.');
  const key = sections.pop() ?? '';
  let rule: CorosyncSectionRule = COROSYNC_CONF_SCHEMA;
  for (const [depth, name] of sections.entries()) {
    const below: CorosyncSectionRule | undefined = Object.hasOwn(rule.sections, name)
      ? rule.sections[name]
      : undefined;
    if (below === undefined) {
      const where = sections.slice(0, depth).join('.');
      return fail(unknown(name, where, Object.keys(rule.sections), 'section'));
    }
    if (below.free) return ok({ sections, key });
    rule = below;
  }
  if (confKeyRule(rule, key) !== undefined) return ok({ sections, key });
  const named = rule.keyPrefix === undefined ? [] : [`${rule.keyPrefix}NAME`];
  return fail(unknown(key, sections.join('.'), [...Object.keys(rule.keys), ...named], 'key'));
}

function unknown(name: string, where: string, known: readonly string[], what: string): string {
  const near = nearestWord(name, known);
  const place = where === '' ? 'corosync.conf' : where;
  const hint =
    near === undefined
      ? known.length === 0
        ? ''
        : `; valid names: ${known.join(', ')}`
      : `; did you mean "${near}"?`;
  return `${place} has no ${what} "${name}"${hint}`;
}
