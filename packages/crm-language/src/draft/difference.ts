/** Computes the differences between two configurations, object by object, in crm syntax. */
import { sameXml, type XmlElement } from '@holdfast/cib';
import { diffArrays } from 'diff';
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

function diffLines(before: readonly Line[], after: readonly Line[]): readonly string[] {
  const comparator = (one: Line, other: Line): boolean => one.plain === other.plain;
  return diffArrays([...before], [...after], { comparator }).flatMap(
    ({ added, removed, value }) => {
      const sign = added ? '+' : removed ? '-' : ' ';
      return value.map(({ shown }) => `${sign}${shown}`);
    },
  );
}
