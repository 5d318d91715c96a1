/** Determines whether two elements represent the same object. */
import type { XmlElement } from '../xml/xml.ts';

/** Returns whether both elements have the same name and ID. Two missing IDs count as equal. */
export function isSameObject(a: XmlElement, b: XmlElement): boolean {
  return a.name === b.name && a.attributes['id'] === b.attributes['id'];
}

/** Returns whether the element has the name of `data` and, if `data` has an ID, the same ID. */
export function isNamedBy(element: XmlElement, data: XmlElement): boolean {
  const { id } = data.attributes;
  return element.name === data.name && (id === undefined || element.attributes['id'] === id);
}

/** Formats an element for messages, for example `<rsc_location id="l1">`. */
export function describeElement({ name, attributes }: XmlElement): string {
  const { id } = attributes;
  return id === undefined ? `<${name}>` : `<${name} id="${id}">`;
}

/** Returns whether the element has the name and all attributes of `data`. It may have additional attributes. */
export function matchesElement(element: XmlElement, data: XmlElement): boolean {
  if (element.name.toLowerCase() !== data.name.toLowerCase()) return false;
  return Object.entries(data.attributes).every(
    ([name, value]) => element.attributes[name] === value,
  );
}
