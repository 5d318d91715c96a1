/**
 * Constraints follow a resource into a group or clone, and out of it: the cluster places and orders a
 * collection as a whole.
 */
import { childElements, everyElement, withAttributes, type XmlElement } from '@holdfast/cib';
import type { ParsedCrmObject } from '../language/parsed.ts';
import { isCrmResourceElement } from '../language/resource-elements.ts';
import {
  cibSectionElements,
  findResourceElement,
  mapElements,
  parentResource,
  replaceXmlElement,
} from './cib-objects.ts';

type MovedConstraints = {
  readonly cib: XmlElement;
  /** What was changed, in words. */
  readonly notes: readonly string[];
};

const ENDS = ['rsc', 'with-rsc', 'first', 'then'];

/** After `object` was put into `before`: what its new members had is said of it from now on. */
export function moveConstraintsIn(
  before: XmlElement,
  cib: XmlElement,
  object: ParsedCrmObject,
): MovedConstraints {
  if (object.kind !== 'resource') return { cib, notes: [] };
  const added = object.members.filter((member) => parentResource(before, member) === undefined);
  // A script of thousands of resources must not look through all constraints for each.
  if (added.length === 0) return { cib, notes: [] };
  return moveConstraints(cib, added, object.element.attributes['id'] ?? '');
}

/** Before `id` goes: its first member has its constraints, and those of a clone that would be empty. */
export function moveConstraintsOut(cib: XmlElement, id: string): MovedConstraints {
  const collection = findResourceElement(cib, id);
  const [first] = collection === undefined ? [] : memberIds(collection);
  if (first === undefined) return { cib, notes: [] };
  const parent = parentResource(cib, id);
  const goesToo = parent !== undefined && memberIds(parent).length === 1;
  const gone = goesToo ? [id, parent.attributes['id'] ?? ''] : [id];
  return moveConstraints(cib, gone, first);
}

function memberIds(collection: XmlElement): readonly string[] {
  return childElements(collection)
    .filter(isCrmResourceElement)
    .map(({ attributes }) => attributes['id'] ?? '');
}

function moveConstraints(cib: XmlElement, from: readonly string[], to: string): MovedConstraints {
  const notes: string[] = [];
  let next = cib;
  for (const constraint of cibSectionElements(cib, 'constraints')) {
    const moved = mapElements(constraint, (each) => renamed(each, from, to));
    const names = namesIn(moved);
    // Between two members it stays as it is: nothing comes before itself.
    if (namesIn(constraint).join() === names.join() || new Set(names).size < names.length) continue;
    next = replaceXmlElement(next, constraint, moved);
    notes.push(`constraint ${constraint.attributes['id'] ?? ''} now applies to ${to}`);
  }
  return { cib: next, notes };
}

function renamed(element: XmlElement, from: readonly string[], to: string): XmlElement {
  const ends = element.name === 'resource_ref' ? ['id'] : ENDS;
  const changed = ends.filter((end) => from.includes(element.attributes[end] ?? ''));
  return changed.length === 0
    ? element
    : withAttributes(element, Object.fromEntries(changed.map((end) => [end, to])));
}

/** The resources that a constraint names. */
function namesIn(constraint: XmlElement): readonly string[] {
  const inSets = [...everyElement(constraint)].filter(({ name }) => name === 'resource_ref');
  return [
    ...ENDS.flatMap((end) => constraint.attributes[end] ?? []),
    ...inSets.map(({ attributes }) => attributes['id'] ?? ''),
  ];
}
