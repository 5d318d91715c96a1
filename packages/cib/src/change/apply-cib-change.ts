/**
 * Applies a change to the current committed CIB.
 *
 * All members of a ring with the same protocol version must produce the same document or the same rejection. The
 * behavior of this file may therefore change only together with that version.
 */
import { fail, ok, type Result } from '@holdfast/base';
import { sameXml, withChildren } from '../xml/walk.ts';
import type { XmlElement, XmlNode } from '../xml/xml.ts';
import {
  type CibChange,
  cibChangeBetween,
  type ChildChange,
  childrenByKey,
  isSameList,
} from './cib-change.ts';

/** A conflict, identified by the ID of the innermost object that was also changed concurrently. */
export type CibChangeConflict = { readonly id: string };

export function describeCibChangeConflict({ id }: CibChangeConflict): string {
  return `${id} was also changed by another client`;
}

type CibChildAddition = ChildChange & { readonly kind: 'add' };
type Changed<Value> = Result<Value, CibChangeConflict>;

/** Matches attribute sets. If two clients create the same set concurrently, the sets are merged. */
const VALUES = /^(cluster_property_set|instance_attributes|meta_attributes|utilization)$/;

/**
 * Applies a change to `current`, which may have changed since the change was computed. The result is the same on
 * every node.
 */
export function applyCibChange(current: XmlElement, change: CibChange): Changed<XmlElement> {
  return changeElement(current, change, current.name);
}

/** Applies a change to an element. `object` is the nearest enclosing ID, which is used to report a conflict. */
function changeElement(
  current: XmlElement,
  change: CibChange,
  object: string,
): Changed<XmlElement> {
  const id = current.attributes['id'] ?? object;
  const attributes = changeAttributes(current.attributes, change.attributes ?? {});
  if (attributes === undefined) return fail({ id });
  const start = { ...current, attributes };
  if (change.children === undefined && change.order === undefined) return ok(start);
  const children = changeChildren(current, change, id);
  return children.ok ? ok(withChildren(start, children.value)) : children;
}

/** Returns the updated attributes, or undefined if one of them was concurrently set to a different value. */
function changeAttributes(
  current: XmlElement['attributes'],
  changes: NonNullable<CibChange['attributes']>,
): XmlElement['attributes'] | undefined {
  const attributes = new Map(Object.entries(current));
  for (const [name, [before, after]] of Object.entries(changes)) {
    const now = attributes.get(name) ?? null;
    if (now === after) continue;
    if (now !== before) return undefined;
    if (after === null) attributes.delete(name);
    else attributes.set(name, after);
  }
  return Object.fromEntries(attributes);
}

function changeChildren(
  current: XmlElement,
  { children = [], order }: CibChange,
  object: string,
): Changed<readonly XmlNode[]> {
  const now = childrenByKey(current);
  const keys = [...now.keys()];
  const added: CibChildAddition[] = [];
  for (const change of children) {
    const node = applyChildChange(now.get(change.child), change, object);
    if (!node.ok) return node;
    if (node.value === undefined) now.delete(change.child);
    else if (now.has(change.child) || change.kind !== 'add') now.set(change.child, node.value);
    else added.push(change);
  }
  if (order === undefined) return ok(withAdditions(now, added));
  if (!isSameList(keys, order.from) && !isSameList(keys, order.to)) return fail({ id: object });
  for (const { child, node } of added) now.set(child, node);
  return ok(order.to.flatMap((key) => now.get(key) ?? []));
}

/** Inserts each added child before its recorded sibling, or at the end if that sibling no longer exists. */
function withAdditions(
  now: ReadonlyMap<string, XmlNode>,
  added: readonly CibChildAddition[],
): readonly XmlNode[] {
  if (added.length === 0) return [...now.values()];
  const places = new Map<string | null, XmlNode[]>();
  for (const { before, node } of added) {
    const place = before !== null && now.has(before) ? before : null;
    const others = places.get(place);
    if (others === undefined) places.set(place, [node]);
    else others.push(node);
  }
  const ordered = [...now].flatMap(([key, node]) => [...(places.get(key) ?? []), node]);
  return [...ordered, ...(places.get(null) ?? [])];
}

/** Returns the changed child, or undefined if it is removed. */
function applyChildChange(
  now: XmlNode | undefined,
  change: ChildChange,
  object: string,
): Changed<XmlNode | undefined> {
  switch (change.kind) {
    case 'change':
      return now?.kind === 'element'
        ? changeElement(now, change.change, object)
        : fail({ id: idIn(change.child) ?? object });
    case 'remove':
      return now === undefined || sameXml(now, change.node)
        ? ok(undefined)
        : fail({ id: idIn(change.child) ?? object });
    case 'add':
      return now === undefined ? ok(change.node) : addToOthers(now, change.node, object);
  }
}

/**
 * Handles a child that another client added concurrently. Sections and attribute sets are merged; other elements
 * conflict unless they are identical.
 */
function addToOthers(now: XmlNode, node: XmlNode, object: string): Changed<XmlNode> {
  if (now.kind !== 'element' || node.kind !== 'element' || sameXml(now, node)) return ok(now);
  const { id } = node.attributes;
  if (id !== undefined && !VALUES.test(node.name)) return fail({ id });
  const start = { ...node, attributes: {}, children: [] };
  return changeElement(now, cibChangeBetween(start, node), object);
}

function idIn(key: string): string | undefined {
  const [, id] = key.split(' ');
  return id === '' ? undefined : id;
}
