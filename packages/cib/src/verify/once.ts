/**
 * Memoizes checks. A configuration is never modified in place, so after a small change nearly all of its objects are
 * the same as before and have the same problems.
 */
import type { CibFault } from '../fault.ts';
import type { XmlElement } from '../xml/xml.ts';

type Faults = readonly CibFault[];

/** Memoizes a check that depends only on the given part. */
export function verifyPartOnce<Part extends object>(
  check: (part: Part) => Faults,
): (part: Part) => Faults {
  const known = new WeakMap<Part, Faults>();
  return (part) => {
    const found = known.get(part) ?? check(part);
    known.set(part, found);
    return found;
  };
}

/** The element types that can occur thousands of times in a configuration. */
const OBJECTS: ReadonlySet<string> = new Set([
  ...['primitive', 'template', 'group', 'clone', 'master', 'bundle'],
  ...['rsc_location', 'rsc_colocation', 'rsc_order', 'rsc_ticket'],
]);

/**
 * Memoizes a recursive check for each object. If an element has no ID, the check reports it under the nearest
 * enclosing ID, `around`.
 */
export function verifyObjectsOnce(
  check: (element: XmlElement, around: string | undefined) => Faults,
): typeof check {
  const checkOnce = verifyPartOnce((object: XmlElement) => check(object, undefined));
  return (element, around) =>
    OBJECTS.has(element.name) && element.attributes['id'] !== undefined
      ? checkOnce(element)
      : check(element, around);
}
