/** Determines which ACL rules of a CIB apply to a user and which elements they select. */
import { ownValue } from '@holdfast/base';
import { childElements, firstChild } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';
import { newXmlSelector, selectXmlWith, type XmlPlace, type XmlSelector } from '../xpath/select.ts';

/** A host user account and the names of its groups. */
export type AclUser = { readonly name: string; readonly groups: readonly string[] };

export type AclRight = 'read' | 'write' | 'deny';

/** An `acl_permission`. */
export type AclPermission = { readonly right: AclRight; readonly rule: XmlElement };

/** Returns the users who have roles assigned directly. */
export function aclUserNames(cib: XmlElement): readonly string[] {
  const acls = firstChild(firstChild(cib, 'configuration'), 'acls');
  return acls === undefined ? [] : childElements(acls, 'acl_target').map(nameOf);
}

function nameOf({ attributes }: XmlElement): string {
  return attributes['name'] ?? attributes['id'] ?? '';
}

/** Returns the permissions from the user's own roles and from the roles of the user's groups. */
export function aclPermissionsFor(cib: XmlElement, user: AclUser): readonly AclPermission[] {
  const acls = firstChild(firstChild(cib, 'configuration'), 'acls');
  if (acls === undefined) return [];
  const holders = [
    ...childElements(acls, 'acl_target').filter((each) => nameOf(each) === user.name),
    ...childElements(acls, 'acl_group').filter((each) => user.groups.includes(nameOf(each))),
  ];
  const roles = new Set(
    holders.flatMap((each) =>
      childElements(each, 'role').map(({ attributes }) => attributes['id']),
    ),
  );
  return childElements(acls, 'acl_role')
    .filter(({ attributes }) => roles.has(attributes['id']))
    .flatMap((role) => childElements(role, 'acl_permission'))
    .flatMap((rule) => {
      const right = rightOf(rule);
      return right === undefined ? [] : [{ right, rule }];
    });
}

function rightOf({ attributes: { kind } }: XmlElement): AclRight | undefined {
  return kind === 'read' || kind === 'write' || kind === 'deny' ? kind : undefined;
}

/** The access right that the rules assign to an element, and the marks of the element's children, keyed by position. */
export type AclMarks = { right: AclRight | undefined; readonly below: Map<number, AclMarks> };

/** The precedence of rights if several rules select the same element. */
const STRENGTH: Readonly<Record<AclRight, number>> = { deny: 3, write: 2, read: 1 };

export function markAclRights(root: XmlElement, permissions: readonly AclPermission[]): AclMarks {
  const marks: AclMarks = { right: undefined, below: new Map() };
  let selector: XmlSelector | undefined;
  const select = (): XmlSelector => (selector ??= newXmlSelector(root));
  for (const { right, rule } of permissions) {
    const places = selectedPlaces(root, rule, select);
    // If a deny rule cannot be evaluated, there is no way to tell what it protects, so deny everything.
    if (places === undefined && right === 'deny') return { right, below: new Map() };
    for (const place of places ?? []) {
      const mark = marksAt(marks, place);
      if (mark.right === undefined || STRENGTH[right] > STRENGTH[mark.right]) mark.right = right;
    }
  }
  return marks;
}

function marksAt(marks: AclMarks, place: XmlPlace): AclMarks {
  let found = marks;
  for (const index of place) {
    const next = found.below.get(index) ?? { right: undefined, below: new Map<number, AclMarks>() };
    found.below.set(index, next);
    found = next;
  }
  return found;
}

/**
 * Returns the positions in the CIB that a rule selects, or undefined if the rule is invalid or exceeds the XPath
 * limits.
 */
function selectedPlaces(
  root: XmlElement,
  { attributes }: XmlElement,
  selector: () => XmlSelector,
): readonly XmlPlace[] | undefined {
  const { xpath, reference, 'object-type': type, attribute } = attributes;
  if (xpath !== undefined) {
    const found = selectXmlWith(selector(), xpath);
    return found.ok ? found.value.map(({ place }) => place) : undefined;
  }
  if (reference !== undefined)
    return placesWhere(root, (element) => element.attributes['id'] === reference);
  if (type === undefined) return undefined;
  return placesWhere(
    root,
    (element) =>
      element.name === type &&
      (attribute === undefined || ownValue(element.attributes, attribute) !== undefined),
  );
}

function placesWhere(
  root: XmlElement,
  test: (element: XmlElement) => boolean,
): readonly XmlPlace[] {
  const found: XmlPlace[] = [];
  const visit = (element: XmlElement, place: XmlPlace): void => {
    if (test(element)) found.push(place);
    element.children.forEach((child, index) => {
      if (child.kind === 'element') visit(child, [...place, index]);
    });
  };
  visit(root, []);
  return found;
}

/** Returns the right that the rules grant on the whole CIB, or on everything in a top-level section. */
export function aclRightOn(
  cib: XmlElement,
  permissions: readonly AclPermission[],
  section?: string,
): AclRight {
  const marks = markAclRights(cib, permissions);
  const whole = marks.right ?? 'deny';
  if (section === undefined) return whole;
  const index = cib.children.findIndex(
    (child) => child.kind === 'element' && child.name === section,
  );
  const inside = marks.below.get(index);
  const right = inside?.right ?? whole;
  // Unwritable parts of the section may even be unreadable. Returning `read` is safe, because reads are checked per
  // element.
  return right === 'write' && inside !== undefined && hasUnwritable(inside) ? 'read' : right;
}

function hasUnwritable({ below }: AclMarks): boolean {
  return [...below.values()].some(
    (marks) => (marks.right ?? 'write') !== 'write' || hasUnwritable(marks),
  );
}
