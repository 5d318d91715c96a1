/**
 * A configuration change that addresses elements by name and ID instead of by position. It can be applied to a later
 * version than the one it was computed from, as long as no other change has touched the same parts.
 */
import { firstChild, newXmlElement, sameXml } from '../xml/walk.ts';
import type { XmlElement, XmlNode } from '../xml/xml.ts';

/** The change to one element. */
export type CibChange = {
  /** The old and new value of each changed attribute. Null means that the attribute is absent. */
  readonly attributes?: Readonly<Record<string, readonly [string | null, string | null]>>;
  readonly children?: readonly ChildChange[];
  /** The keys of all children, included if their order has changed or is significant. */
  readonly order?: { readonly from: readonly string[]; readonly to: readonly string[] };
};

/** A change to one child. `child` is the child's key, as in `childrenByKey`. */
export type ChildChange =
  | { readonly kind: 'change'; readonly child: string; readonly change: CibChange }
  /** Inserts the node before the child `before`, or at the end if that is null. */
  | {
      readonly kind: 'add';
      readonly child: string;
      readonly node: XmlNode;
      readonly before: string | null;
    }
  | { readonly kind: 'remove'; readonly child: string; readonly node: XmlNode };

/** Returns the `<configuration>` element, to which changes apply, or an empty one if the CIB has none. */
export function cibConfigurationElement(cib: XmlElement | undefined): XmlElement {
  return firstChild(cib, 'configuration') ?? newXmlElement('configuration');
}

/** Returns the change that turns `before` into `after`. Both must have the same element name. */
export function cibChangeBetween(before: XmlElement, after: XmlElement): CibChange {
  const attributes = attributesBetween(before.attributes, after.attributes);
  const start = attributes === undefined ? {} : { attributes };
  if (before.children === after.children) return start;
  const from = childrenByKey(before);
  const to = childrenByKey(after);
  const children = childrenBetween(from, to);
  const isReordered = hasCibOrder(before)
    ? !isSameList([...from.keys()], [...to.keys()])
    : !isSameList(
        [...from.keys()].filter((key) => to.has(key)),
        [...to.keys()].filter((key) => from.has(key)),
      );
  return {
    ...start,
    ...(children.length === 0 ? {} : { children }),
    ...(isReordered ? { order: { from: [...from.keys()], to: [...to.keys()] } } : {}),
  };
}

export function isEmptyCibChange(change: CibChange): boolean {
  return Object.keys(change).length === 0;
}

/** Returns the children keyed by name and ID. Duplicate keys get a numeric suffix. */
export function childrenByKey({ children }: XmlElement): Map<string, XmlNode> {
  const keyed = new Map<string, XmlNode>();
  const nextNumbers = new Map<string, number>();
  for (const child of children) {
    const start = keyOf(child);
    let key = start;
    // Continue from the last suffix instead of restarting at 2, because a document may have thousands of children with
    // the same key.
    for (let number = nextNumbers.get(start) ?? 2; keyed.has(key); number += 1) {
      key = `${start} ${number}`;
      nextNumbers.set(start, number + 1);
    }
    keyed.set(key, child);
  }
  return keyed;
}

function keyOf(node: XmlNode): string {
  if (node.kind !== 'element') return `#${node.kind} ${node.text}`;
  return `${node.name} ${node.attributes['id'] ?? node.attributes['id-ref'] ?? ''}`;
}

/** Returns whether the order of an element's children is significant, as it is for group members and resource sets. */
export function hasCibOrder({ name }: XmlElement): boolean {
  return name === 'group' || name === 'resource_set';
}

function attributesBetween(
  before: XmlElement['attributes'],
  after: XmlElement['attributes'],
): CibChange['attributes'] {
  if (before === after) return undefined;
  // Use maps, because an attribute name may collide with a property of `Object.prototype`.
  const [from, to] = [new Map(Object.entries(before)), new Map(Object.entries(after))];
  const names = [...new Set([...from.keys(), ...to.keys()])];
  const changed = names.filter((name) => from.get(name) !== to.get(name));
  if (changed.length === 0) return undefined;
  return Object.fromEntries(
    changed.map((name) => [name, [from.get(name) ?? null, to.get(name) ?? null]]),
  );
}

function childrenBetween(
  from: ReadonlyMap<string, XmlNode>,
  to: ReadonlyMap<string, XmlNode>,
): readonly ChildChange[] {
  const changes: ChildChange[] = [];
  let before: string | null = null;
  for (const [child, node] of [...to].reverse()) {
    const old = from.get(child);
    if (old === undefined) {
      changes.push({ kind: 'add', child, node, before });
      continue;
    }
    before = child;
    // Text nodes with the same key are identical.
    if (old.kind !== 'element' || node.kind !== 'element' || sameXml(old, node)) continue;
    changes.push({ kind: 'change', child, change: cibChangeBetween(old, node) });
  }
  for (const [child, node] of from)
    if (!to.has(child)) changes.push({ kind: 'remove', child, node });
  return changes.reverse();
}

export function isSameList(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((each, index) => each === b[index]);
}
