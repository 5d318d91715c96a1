/** Computes the differences between two configurations, object by object, in crm syntax. */
import { sameXml, type XmlElement } from '@holdfast/cib';
import { everyCrmObject } from './cib-objects.ts';
import { objectTexts, selectCrmObjects } from './select.ts';

export type ObjectDifference = {
  readonly id: string;
  /** The command with secrets masked, or null if the object does not exist. */
  readonly before: string | null;
  readonly after: string | null;
  /** The diff lines. Unchanged lines start with a space, and the others with `-` or `+`. */
  readonly lines: readonly string[];
};

type Line = {
  /** The unmasked text. It is used for comparison, so that a changed password is detected. */
  readonly plain: string;
  readonly shown: string;
};

type ObjectLines = { readonly shown: string; readonly lines: readonly Line[] };

/** Returns the differing objects in the order of `show`, with deleted objects last. */
export function differingCrmObjects(
  before: XmlElement,
  after: XmlElement,
  privateNames: readonly string[] = [],
): readonly ObjectDifference[] {
  const old = linesOfChanged(before, after, privateNames);
  const now = linesOfChanged(after, before, privateNames);
  return [...new Set([...now.keys(), ...old.keys()])].flatMap((key) => {
    const [was, is] = [old.get(key), now.get(key)];
    const lines = diffLines(was?.lines ?? [], is?.lines ?? []);
    // Skip a group if only its members changed, because they are reported separately.
    if (lines.every((line) => line.startsWith(' '))) return [];
    const id = key.replace(/^\S+ /, '');
    return [{ id, before: was?.shown ?? null, after: is?.shown ?? null, lines }];
  });
}

/** Returns the diff as text, or an empty string if nothing differs. */
export function crmDifferenceText(objects: readonly ObjectDifference[]): string {
  return objects.flatMap(({ lines }) => lines.map((line) => `${line}\n`)).join('');
}

/** Returns the objects of `cib` that are missing or different in `other`, keyed by kind and ID. */
function linesOfChanged(
  cib: XmlElement,
  other: XmlElement,
  privateNames: readonly string[],
): ReadonlyMap<string, ObjectLines> {
  const others = new Map(everyCrmObject(other).map((object) => [keyOf(object), object]));
  const request = { before: cib, cib };
  const all = selectCrmObjects(request, []);
  const changed = (all.ok ? all.value : []).filter((object) => {
    const twin = others.get(keyOf(object));
    return twin === undefined || !sameXml(twin, object);
  });
  const plain = objectTexts(request, changed);
  const shown = objectTexts({ ...request, privateNames }, changed);
  return new Map(
    changed.map((object, index) => [keyOf(object), linesOf(plain[index], shown[index])]),
  );
}

function keyOf({ name, attributes }: XmlElement): string {
  return `${name} ${attributes['uname'] ?? attributes['id'] ?? name}`;
}

function linesOf(plain = '', shown = ''): ObjectLines {
  const masked = shown.split('\n');
  const lines = plain.split('\n').map((line, at) => ({
    // Ignore the continuation backslash, so that appending a line does not change the previous one.
    plain: line.replace(/ \\$/, ''),
    shown: masked[at] ?? '',
  }));
  return { shown, lines };
}

/** Corresponding lines of `before` and `after`. If both are set, the line is unchanged. */
type Pair = { readonly old: Line | undefined; readonly now: Line | undefined };

/** Computes a line diff based on the longest common subsequence. */
function diffLines(before: readonly Line[], after: readonly Line[]): readonly string[] {
  return pairLines(before, after).map(({ old, now }) => {
    if (old === undefined) return `+${now?.shown ?? ''}`;
    return now === undefined ? `-${old.shown}` : ` ${now.shown}`;
  });
}

function pairLines(before: readonly Line[], after: readonly Line[]): readonly Pair[] {
  const common = commonLengths(before, after);
  const pairs: Pair[] = [];
  let [i, j] = [0, 0];
  while (i < before.length && j < after.length) {
    const [old, now] = [before[i], after[j]];
    const isSame = old?.plain === now?.plain;
    const isGone = !isSame && common(i + 1, j) >= common(i, j + 1);
    const isNew = !isSame && !isGone;
    pairs.push({ old: isNew ? undefined : old, now: isGone ? undefined : now });
    i += isNew ? 0 : 1;
    j += isGone ? 0 : 1;
  }
  const gone = before.slice(i).map((old) => ({ old, now: undefined }));
  return [...pairs, ...gone, ...after.slice(j).map((now) => ({ old: undefined, now }))];
}

/** Returns a function that gives the length of the longest common subsequence starting at the given line indexes. */
function commonLengths(
  before: readonly Line[],
  after: readonly Line[],
): (i: number, j: number) => number {
  const lengths = before.map(() => after.map(() => 0));
  const common = (i: number, j: number): number => lengths[i]?.[j] ?? 0;
  for (const [i, row] of [...lengths.entries()].reverse())
    for (let j = after.length - 1; j >= 0; j -= 1)
      row[j] =
        before[i]?.plain === after[j]?.plain
          ? common(i + 1, j + 1) + 1
          : Math.max(common(i + 1, j), common(i, j + 1));
  return common;
}
