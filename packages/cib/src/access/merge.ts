/** Merges an edit made by a user who could see only part of the CIB, leaving the hidden parts unchanged. */
import { withAttributes, withChildren } from '../xml/walk.ts';
import type { XmlElement, XmlNode } from '../xml/xml.ts';
import { type AclMarks, type AclPermission, type AclRight, markAclRights } from './permissions.ts';
import { isMaskedText } from './secrets.ts';
import { aclVisibleElement } from './visible.ts';

/** Returns the full CIB with the edit applied. `edited` is based on the view of `cib` that these permissions allow. */
export function mergeAclEdit(
  cib: XmlElement,
  permissions: readonly AclPermission[],
  edited: XmlElement,
): XmlElement {
  return mergeElement(cib, { marks: markAclRights(cib, permissions), inherited: 'deny' }, edited);
}

type Rights = { readonly marks: AclMarks | undefined; readonly inherited: AclRight };

function mergeElement(old: XmlElement, rights: Rights, edited: XmlElement): XmlElement {
  const right = rights.marks?.right ?? rights.inherited;
  const merged = mergeAttributes(old, right, edited);
  return withChildren(merged, mergeChildren(old, { ...rights, inherited: right }, edited));
}

function mergeAttributes(old: XmlElement, right: AclRight, edited: XmlElement): XmlElement {
  if (right === 'deny') return withAttributes(old, edited.attributes);
  const masked = Object.entries(old.attributes).filter(([name, value]) =>
    isMaskedText(value, edited.attributes[name] ?? ''),
  );
  return masked.length === 0 ? edited : withAttributes(edited, Object.fromEntries(masked));
}

/** Merges the children. Each hidden child keeps its position after the visible sibling that preceded it. */
function mergeChildren(
  old: XmlElement,
  { marks, inherited }: Rights,
  edited: XmlElement,
): readonly XmlNode[] {
  const partners = partnersOf(old, edited);
  const kept = new Set(partners.values());
  const hidden = new Map<number, XmlNode[]>();
  let anchor = -1;
  old.children.forEach((child, index) => {
    if (kept.has(index)) anchor = index;
    else if (isHidden(child, marks?.below.get(index), inherited)) appendTo(hidden, anchor, child);
  });
  const merged = edited.children.flatMap((child): readonly XmlNode[] => {
    const index = partners.get(child);
    if (index === undefined) return [child];
    const partner = old.children[index];
    const same =
      partner?.kind === 'element' && child.kind === 'element'
        ? mergeElement(partner, { marks: marks?.below.get(index), inherited }, child)
        : child;
    return [same, ...(hidden.get(index) ?? [])];
  });
  return [...(hidden.get(-1) ?? []), ...merged];
}

function isHidden(child: XmlNode, marks: AclMarks | undefined, inherited: AclRight): boolean {
  return child.kind === 'element'
    ? aclVisibleElement(child, marks, inherited, (element) => element) === undefined
    : inherited === 'deny';
}

/** Maps each child of `edited` that already existed to its index in `old`. */
function partnersOf(old: XmlElement, edited: XmlElement): ReadonlyMap<XmlNode, number> {
  const places = new Map<string, number[]>();
  old.children.forEach((child, index) => {
    const key = aclIdentityOf(child);
    appendTo(places, key, index);
  });
  const partners = new Map<XmlNode, number>();
  for (const child of edited.children) {
    const index = places.get(aclIdentityOf(child))?.shift();
    if (index !== undefined) partners.set(child, index);
  }
  return partners;
}

/** Returns a key that identifies a node before and after an edit, whether or not its content changed. */
export function aclIdentityOf(node: XmlNode): string {
  if (node.kind !== 'element') return `${node.kind} ${node.text}`;
  return `${node.name} ${node.attributes['id'] ?? node.attributes['id-ref'] ?? ''}`;
}

export function appendTo<Key, Item>(lists: Map<Key, Item[]>, key: Key, item: Item): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else list.push(item);
}
