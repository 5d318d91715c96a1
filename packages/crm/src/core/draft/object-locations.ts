/**
 * Tracks which script line defined each object, because some errors are detected only after the whole script has been
 * read.
 */
import { everyElement, type XmlElement } from '@holdfast/cib';
import { everyCrmObject, type ParsedCrmObject } from '@holdfast/crm-language';
import type { CrmShell } from '../shell.ts';

/** The topology has no ID, so commands and findings use this name. */
const TOPOLOGY_ID = 'fencing_topology';

export function rememberObjectPlace(
  shell: CrmShell,
  parsed: ParsedCrmObject,
  place: string | undefined = shell.place,
): void {
  if (place !== undefined) shell.objectPlaces.set(keyOfParsed(parsed), place);
}

/**
 * Returns the line number of each element. The XML parser records no positions, but start tags appear in the same
 * order as the elements.
 */
export function linesOfXmlElements(
  text: string,
  root: XmlElement,
): ReadonlyMap<XmlElement, number> {
  const lines = new Map<XmlElement, number>();
  const elements = everyElement(root);
  let line = 1;
  for (const [found] of text.matchAll(/\n|<!--[^]*?-->|<!\[CDATA\[[^]*?\]\]>|<[^/!?]/g)) {
    if (/^<[^!]/.test(found)) {
      const next = elements.next();
      if (next.done !== true) lines.set(next.value, line);
    } else line += found.split('\n').length - 1;
  }
  return lines;
}

/**
 * Returns a function that maps an ID to the script line that defined the object that has or contains that ID. The
 * function returns undefined if this script did not define the object. The index is built on the first call.
 */
export function objectPlaceFinder(
  { objectPlaces }: CrmShell,
  cib: XmlElement,
): (id: string) => string | undefined {
  if (objectPlaces.size === 0) return () => undefined;
  let owners: ReadonlyMap<string, string> | undefined;
  return (id) => {
    owners ??= ownersById(cib);
    return objectPlaces.get(owners.get(id) ?? id);
  };
}

/**
 * Maps every ID to the object that contains it. Members are processed after their group, so they override the group's
 * entries.
 */
function ownersById(cib: XmlElement): ReadonlyMap<string, string> {
  const owners = new Map<string, string>();
  const referring = new Map<string, string>();
  for (const object of everyCrmObject(cib)) {
    const key = keyOfElement(object);
    // An element without an ID is identified by its nearest ancestor that has one.
    owners.set(object.attributes['id'] ?? object.name, key);
    for (const { attributes } of everyElement(object)) {
      if (attributes['id'] !== undefined) owners.set(attributes['id'], key);
      const reference = attributes['id-ref'];
      if (reference !== undefined) referring.set(reference, key);
    }
  }
  // A dangling reference is looked up by the ID that it refers to.
  return new Map([...referring, ...owners]);
}

function keyOfParsed(parsed: ParsedCrmObject): string {
  switch (parsed.kind) {
    case 'topology':
      return TOPOLOGY_ID;
    case 'op':
      return parsed.resource;
    case 'node':
      return parsed.element.attributes['uname'] ?? '';
    case 'set':
    case 'resource':
    case 'constraint':
    case 'tag':
    case 'alert':
    case 'acl':
    case 'xml':
      return keyOfElement(parsed.element);
  }
}

function keyOfElement({ name, attributes }: XmlElement): string {
  if (name === 'fencing-topology') return TOPOLOGY_ID;
  return attributes['uname'] ?? attributes['id'] ?? name;
}
