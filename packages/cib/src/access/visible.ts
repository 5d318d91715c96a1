/** Filters a CIB for a user who is subject to ACLs. */
import { withChildren } from '../xml/walk.ts';
import type { XmlElement, XmlNode } from '../xml/xml.ts';
import { type AclMarks, type AclPermission, type AclRight, markAclRights } from './permissions.ts';
import { harmlessMasker } from './harmless.ts';
import { type ElementMasker, maskXmlTree } from './secrets.ts';

/**
 * Returns the CIB filtered by the user's ACLs, or undefined if nothing is readable. Unreadable ancestors of readable
 * elements keep only their `id`.
 */
export function aclVisibleCib(
  cib: XmlElement,
  permissions: readonly AclPermission[],
  privateNames: readonly string[] = [],
): XmlElement | undefined {
  return aclVisibleElement(
    cib,
    markAclRights(cib, permissions),
    'deny',
    harmlessMasker(cib, privateNames),
  );
}

/**
 * Returns the visible part of an element, or undefined if there is none. `inherited` is the right that applies if no
 * rule selects the element itself.
 */
export function aclVisibleElement(
  element: XmlElement,
  marks: AclMarks | undefined,
  inherited: AclRight,
  mask: ElementMasker,
): XmlElement | undefined {
  const right = marks?.right ?? inherited;
  if (marks === undefined || marks.below.size === 0) {
    if (right === 'deny') return undefined;
    return right === 'write' ? element : maskXmlTree(element, mask);
  }
  const children = element.children.flatMap((child, index): readonly XmlNode[] => {
    if (child.kind !== 'element') return right === 'deny' ? [] : [child];
    const visible = aclVisibleElement(child, marks.below.get(index), right, mask);
    return visible === undefined ? [] : [visible];
  });
  if (right !== 'deny') return withChildren(right === 'write' ? element : mask(element), children);
  if (children.length === 0) return undefined;
  const { id } = element.attributes;
  return { ...element, attributes: id === undefined ? {} : { id }, children };
}
