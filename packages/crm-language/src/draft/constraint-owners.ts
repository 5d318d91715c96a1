/**
 * Moves constraints along with a resource when it enters or leaves a group or clone, because the cluster places and
 * orders a collective resource as a whole.
 */
import { childElements, everyElement, withAttributes, type XmlElement } from '@holdfast/cib';
import type { ParsedCrmObject } from '../syntax/parsed.ts';
import { isCrmResourceElement } from '../syntax/resource-elements.ts';
import {
  cibSectionElements,
  findResourceElement,
  mapElements,
  parentResource,
  replaceXmlElement,
} from './cib-objects.ts';

type MovedConstraints = {
  readonly cib: XmlElement;
  /** Messages that describe the changes. */
  readonly notes: readonly string[];
};

const ENDS = ['rsc', 'with-rsc', 'first', 'then'];

/**
 * Moves the constraints of newly added members to `object`. `before` is the CIB as it was before `object` was added.
 */
export function moveConstraintsIn(
  before: XmlElement,
  cib: XmlElement,
  object: ParsedCrmObject,
): MovedConstraints {
  if (object.kind !== 'resource') return { cib, notes: [] };
  const added = object.members.filter((member) => parentResource(before, member) === undefined);
  // Return early, so that a script with thousands of resources does not scan all constraints for each one.
  if (added.length === 0) return { cib, notes: [] };
  return moveConstraints(cib, added, object.element.attributes['id'] ?? '');
}

/**
 * Moves the constraints of the collective resource `id` to its first member before `id` is deleted. The constraints of
 * a clone that would become empty are moved as well.
 */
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
    // Leave a constraint between two members unchanged, because a resource cannot be constrained against itself.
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

/** Returns the resources that a constraint refers to. */
function namesIn(constraint: XmlElement): readonly string[] {
  const inSets = [...everyElement(constraint)].filter(({ name }) => name === 'resource_ref');
  return [
    ...ENDS.flatMap((end) => constraint.attributes[end] ?? []),
    ...inSets.map(({ attributes }) => attributes['id'] ?? ''),
  ];
}
