/** A change as a client sends it: the document before and after, with most unchanged parts omitted. */
import { sameXml, withChildren } from '../xml/walk.ts';
import type { XmlElement, XmlNode } from '../xml/xml.ts';
import { childrenByKey, hasCibOrder, isSameList } from './cib-change.ts';

type BothVersions = { readonly before: XmlElement; readonly after: XmlElement };

/**
 * Reduces both versions to the parts that changed. `cibChangeBetween` gives the same result for them as for the full
 * documents. Unchanged children are omitted, or reduced to their ID if they mark the position of other children.
 */
export function changedCibParts({ before, after }: BothVersions): BothVersions {
  if (before.children === after.children)
    return { before: withChildren(before, []), after: withChildren(after, []) };
  const from = childrenByKey(before);
  const to = childrenByKey(after);
  const places = isWhole(before, from, to) ? undefined : neighboursOfNew(from, to);
  const parts = new Map<string, readonly [XmlNode, XmlNode]>();
  for (const [key, old] of from) {
    const next = to.get(key);
    if (next === undefined) continue;
    if (sameXml(old, next)) {
      if (places?.has(key) !== false) parts.set(key, [stubOf(old), stubOf(old)]);
    } else if (old.kind === 'element' && next.kind === 'element') {
      const both = changedCibParts({ before: old, after: next });
      parts.set(key, [both.before, both.after]);
    }
  }
  const pick = (own: ReadonlyMap<string, XmlNode>, other: typeof own, at: 0 | 1): XmlNode[] =>
    [...own].flatMap(([key, node]) => (other.has(key) ? (parts.get(key)?.[at] ?? []) : node));
  return {
    before: withChildren(before, pick(from, to, 0)),
    after: withChildren(after, pick(to, from, 1)),
  };
}

type Children = ReadonlyMap<string, XmlNode>;

/** Matches a key that has a numeric suffix because several siblings share it, such as `rule  2`. */
const NUMBERED = /^[^#]\S* \S* \d+$/;

/**
 * Returns whether all children must be kept. This is the case if their order is significant or has changed, or if some
 * can be distinguished only by their numeric suffix.
 */
function isWhole(parent: XmlElement, from: Children, to: Children): boolean {
  const common = (own: Children, other: Children): readonly string[] =>
    [...own.keys()].filter((key) => other.has(key));
  return (
    hasCibOrder(parent) ||
    !isSameList(common(from, to), common(to, from)) ||
    [...from.keys(), ...to.keys()].some((key) => NUMBERED.test(key))
  );
}

function neighboursOfNew(from: Children, to: Children): ReadonlySet<string> {
  const neighbours = new Set<string>();
  let next: string | undefined;
  for (const key of [...to.keys()].reverse()) {
    if (from.has(key)) next = key;
    else if (next !== undefined) neighbours.add(next);
  }
  return neighbours;
}

function stubOf(node: XmlNode): XmlNode {
  if (node.kind !== 'element') return node;
  const named = Object.entries(node.attributes).filter(([name]) => /^id(-ref)?$/.test(name));
  return { ...node, attributes: Object.fromEntries(named), children: [] };
}
