/** Checks whether ACLs allow a CIB change. */
import { fail, ok, type Result } from '@holdfast/base';
import { childElements } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';
import { aclIdentityOf, appendTo, mergeAclEdit } from './merge.ts';
import { type AclMarks, type AclPermission, type AclRight, markAclRights } from './permissions.ts';

export type AclRefusal = {
  readonly what: 'create' | 'change' | 'remove';
  readonly element: XmlElement;
};

export function describeAclRefusal({ what, element }: AclRefusal): string {
  const { id, name } = element.attributes;
  const words = [
    element.name,
    ...(id === undefined ? [] : [`id="${id}"`]),
    ...(name === undefined ? [] : [`name="${name}"`]),
  ];
  return `no ACL rule allows you to ${what} <${words.join(' ')}>`;
}

/**
 * Applies `edited`, which is based on the user's filtered view. Returns the full updated CIB, or the change that the
 * ACLs forbid.
 */
export function changeCibWithAcl(
  cib: XmlElement,
  permissions: readonly AclPermission[],
  edited: XmlElement,
): Result<XmlElement, AclRefusal> {
  const changed = mergeAclEdit(cib, permissions, edited);
  const refusal = aclRefusalOf(cib, changed, permissions);
  return refusal === undefined ? ok(changed) : fail(refusal);
}

/** Returns the first part of the change that the rules forbid, or undefined if the whole change is allowed. */
export function aclRefusalOf(
  before: XmlElement,
  after: XmlElement,
  permissions: readonly AclPermission[],
): AclRefusal | undefined {
  const start = (element: XmlElement): Place =>
    placeOf(element, markAclRights(element, permissions), 'deny');
  return refusalAt(start(before), start(after));
}

type Place = {
  readonly element: XmlElement;
  readonly marks: AclMarks | undefined;
  readonly right: AclRight;
};

function placeOf(element: XmlElement, marks: AclMarks | undefined, inherited: AclRight): Place {
  return { element, marks, right: marks?.right ?? inherited };
}

function placesIn({ element, marks, right }: Place): readonly Place[] {
  return element.children.flatMap((child, index) =>
    child.kind === 'element' ? [placeOf(child, marks?.below.get(index), right)] : [],
  );
}

/**
 * Checks an element that exists before and after the change. It must be writable in both states, so that a permitted
 * element cannot be turned into a forbidden one.
 */
function refusalAt(before: Place, after: Place): AclRefusal | undefined {
  if (before.element === after.element) return undefined;
  const pairs = pairsOf(before, after);
  const mayWrite = before.right === 'write' && after.right === 'write';
  const isSame =
    ownPart(before.element) === ownPart(after.element) && isInOrder(before.element, pairs);
  if (!mayWrite && !isSame) return { what: 'change', element: before.element };
  for (const pair of pairs) {
    const refusal = refusalOfPair(pair);
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}

type Pair = { readonly old: Place | undefined; readonly next: Place | undefined };

function refusalOfPair({ old, next }: Pair): AclRefusal | undefined {
  if (old !== undefined && next !== undefined) return refusalAt(old, next);
  if (next !== undefined) return refusalOfWhole(next, 'create');
  return old && refusalOfWhole(old, 'remove');
}

/**
 * Pairs the old and new children. The children that exist after the change come first, in order, followed by the
 * removed ones.
 */
function pairsOf(before: Place, after: Place): readonly Pair[] {
  const known = new Map<string, Place[]>();
  for (const place of placesIn(before)) {
    const key = aclIdentityOf(place.element);
    appendTo(known, key, place);
  }
  const pairs = placesIn(after).map((next): Pair => {
    const old = known.get(aclIdentityOf(next.element))?.shift();
    return { old, next };
  });
  const gone = [...known.values()].flat().map((old): Pair => ({ old, next: undefined }));
  return [...pairs, ...gone];
}

/** Serializes the element's own attributes and text, excluding child elements. */
function ownPart({ attributes, children }: XmlElement): string {
  const texts = children.filter(({ kind }) => kind !== 'element');
  return JSON.stringify([Object.entries(attributes).sort(), texts]);
}

function isInOrder(parent: XmlElement, pairs: readonly Pair[]): boolean {
  const positions = new Map(childElements(parent).map((child, index) => [child, index]));
  const found = pairs.flatMap(({ old, next }) =>
    old === undefined || next === undefined ? [] : [positions.get(old.element) ?? 0],
  );
  return found.every((position, index) => position >= (found[index - 1] ?? 0));
}

/**
 * Checks the creation or removal of an element with all of its content. The change is allowed if the element has only
 * an `id` and contains only permitted elements.
 */
function refusalOfWhole(place: Place, what: AclRefusal['what']): AclRefusal | undefined {
  const { element, marks, right } = place;
  if (right === 'write' && marks === undefined) return undefined;
  const inside = placesIn(place);
  const isScaffolding =
    inside.length > 0 && Object.keys(element.attributes).every((name) => name === 'id');
  if (right !== 'write' && !isScaffolding) return { what, element };
  for (const each of inside) {
    const refusal = refusalOfWhole(each, what);
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}
