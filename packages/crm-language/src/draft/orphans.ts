/** Repairs the references to an element that has been removed, other than those of constraints and tags. */
import {
  childElements,
  everyElement,
  withAttributes,
  withChildren,
  type XmlElement,
} from '@holdfast/cib';
import { cibSectionElements, replaceXmlElement } from './cib-objects.ts';

export type Removal = {
  readonly cib: XmlElement;
  /** Messages that describe what else was changed. */
  readonly notes: readonly string[];
};

/** Elements whose `id` attribute refers to another element. */
export const ID_REFERENCE = /^(resource_ref|obj_ref|role|role_ref)$/;

function elementsById(cib: XmlElement): ReadonlyMap<string, XmlElement> {
  const owners = [...everyElement(cib)].filter(({ name }) => !ID_REFERENCE.test(name));
  return new Map(owners.map((each) => [each.attributes['id'] ?? '', each]));
}

/**
 * Repairs the references in `removal` to elements that exist only in `before`. A shared block or value moves to the
 * first object that refers to it. Access rules for a removed element are removed.
 */
export function repairOrphans(before: XmlElement, removal: Removal): Removal {
  const old = elementsById(before);
  let { cib } = removal;
  const notes = [...removal.notes];
  const lostIn = (tree: XmlElement) => {
    const left = elementsById(tree);
    return (id: string | undefined) => (id === undefined || left.has(id) ? undefined : old.get(id));
  };
  // A block that has moved may contain further references, or the targets of other references.
  for (;;) {
    const lost = lostIn(cib);
    const orphan = [...everyElement(cib)].find(({ attributes }) => lost(attributes['id-ref']));
    const shared = lost(orphan?.attributes['id-ref']);
    if (orphan === undefined || shared === undefined) break;
    const { 'id-ref': id = '', ...own } = orphan.attributes;
    cib = replaceXmlElement(cib, orphan, withAttributes(shared, { ...own, id }));
    notes.push(`${id} is still in use, and has moved to the object that refers to it`);
  }
  const lost = lostIn(cib);
  for (const entry of cibSectionElements(cib, 'acls')) {
    const stale = childElements(entry).filter(({ name, attributes }) =>
      lost(ID_REFERENCE.test(name) ? attributes['id'] : attributes['reference']),
    );
    if (stale.length === 0) continue;
    const kept = entry.children.filter((each) => each.kind !== 'element' || !stale.includes(each));
    cib = replaceXmlElement(cib, entry, withChildren(entry, kept));
    notes.push(`${entry.attributes['id'] ?? ''} no longer refers to the deleted object`);
  }
  return { cib, notes };
}
