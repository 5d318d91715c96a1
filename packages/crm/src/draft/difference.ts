/** What two configurations do not have in common, object by object, as commands. */
import { sameXml, type XmlElement } from '@holdfast/cib';
import { everyCrmObject } from './cib-objects.ts';
import { crmObjectTexts, selectCrmObjects } from './select.ts';

export type CrmObjectDifference = {
  readonly id: string;
  /** The command, with secrets masked; null: there is no such object. */
  readonly before: string | null;
  readonly after: string | null;
  /** Line by line: what is in both begins with a blank, the rest with `-` or `+`. */
  readonly lines: readonly string[];
};

type Line = {
  /** Decides what is the same: a password may have changed. */
  readonly plain: string;
  readonly shown: string;
};

type ObjectLines = { readonly shown: string; readonly lines: readonly Line[] };

/** In the order in which `show` has the objects; what is gone comes last. */
export function differingCrmObjects(
  before: XmlElement,
  after: XmlElement,
  privateNames: readonly string[] = [],
): readonly CrmObjectDifference[] {
  const old = linesOfChanged(before, after, privateNames);
  const now = linesOfChanged(after, before, privateNames);
  return [...new Set([...now.keys(), ...old.keys()])].flatMap((key) => {
    const [was, is] = [old.get(key), now.get(key)];
    const lines = diffLines(was?.lines ?? [], is?.lines ?? []);
    // Of a group, a change of its members is theirs.
    if (lines.every((line) => line.startsWith(' '))) return [];
    const id = key.replace(/^\S+ /, '');
    return [{ id, before: was?.shown ?? null, after: is?.shown ?? null, lines }];
  });
}

/** Empty where nothing differs. */
export function crmDifferenceText(objects: readonly CrmObjectDifference[]): string {
  return objects.flatMap(({ lines }) => lines.map((line) => `${line}\n`)).join('');
}

/** The objects of `cib` that `other` does not have like this, by kind and id. */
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
  const plain = crmObjectTexts(request, changed);
  const shown = crmObjectTexts({ ...request, privateNames }, changed);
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
    // The last line of an object is the same with another one behind it.
    plain: line.replace(/ \\$/, ''),
    shown: masked[at] ?? '',
  }));
  return { shown, lines };
}

/** Lines with the same place in `before` and `after` are the same. */
type Pair = { readonly old: Line | undefined; readonly now: Line | undefined };

/** The longest common part stays, as in any diff. */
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

/** How many lines two texts have in common, in order, from these places on. */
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
