/** Lists the objects that a change affects, using the IDs by which users know them. */
import type { XmlElement } from '../xml/xml.ts';
import { childElements, sameXml } from '../xml/walk.ts';

/**
 * Returns the IDs of the objects that differ. An added or removed resource is reported by its own ID only. Reordered
 * children and changes to elements without an ID are attributed to the enclosing object.
 */
export function changedCibObjects(before: XmlElement, after: XmlElement): readonly string[] {
  if (before === after) return [];
  const now = new Map(childElements(after).map((child) => [keyOf(child), child]));
  const changed: string[] = [];
  for (const old of childElements(before)) {
    const key = keyOf(old);
    const next = now.get(key);
    now.delete(key);
    if (next === undefined) changed.push(...idsOf(old));
    else if (hasSameAttributes(old, next)) changed.push(...changedCibObjects(old, next));
    else changed.push(...idsOf(next));
  }
  const all = [...changed, ...[...now.values()].flatMap(idsOf)];
  const { id } = after.attributes;
  return all.length > 0 || id === undefined || sameXml(before, after) ? all : [id];
}

/**
 * Returns the IDs by which users know an element: the IDs of the pairs in an attribute set, those of the objects in a
 * section, or otherwise the element's own ID.
 */
function idsOf(element: XmlElement): readonly string[] {
  const pairs = childElements(element, 'nvpair');
  const { id } = element.attributes;
  if (pairs.length === 0 && id !== undefined) return [id];
  return (pairs.length === 0 ? childElements(element) : pairs).flatMap(idsOf);
}

function keyOf({ name, attributes }: XmlElement): string {
  return `${name} ${attributes['id'] ?? ''}`;
}

function hasSameAttributes(
  { attributes: one }: XmlElement,
  { attributes: two }: XmlElement,
): boolean {
  const names = Object.keys(one);
  return names.length === Object.keys(two).length && names.every((name) => one[name] === two[name]);
}
