/** Queries and transforms XML trees. Nothing is modified in place. */
import { appendItem } from '@holdfast/base';
import type { XmlElement, XmlNode } from './xml.ts';

export function newXmlElement(
  name: string,
  attributes: Readonly<Record<string, string>> = {},
  children: readonly XmlNode[] = [],
): XmlElement {
  return { kind: 'element', name, attributes, children };
}

const NOTHING: readonly XmlElement[] = [];

/** Returns the child elements, optionally only those called `name`. */
export function childElements(parent: XmlElement, name?: string): readonly XmlElement[] {
  let found = NOTHING;
  for (const child of parent.children) {
    if (child.kind !== 'element' || (name !== undefined && child.name !== name)) continue;
    found = appendItem(found, child);
  }
  return found;
}

export function firstChild(parent: XmlElement | undefined, name: string): XmlElement | undefined {
  for (const child of parent?.children ?? []) {
    if (child.kind === 'element' && child.name === name) return child;
  }
  return undefined;
}

export function withAttributes(
  target: XmlElement,
  attributes: Readonly<Record<string, string>>,
): XmlElement {
  return { ...target, attributes: { ...target.attributes, ...attributes } };
}

export function withChildren(target: XmlElement, children: readonly XmlNode[]): XmlElement {
  return { ...target, children };
}

/** Returns `parent` with `change` applied to the child called `name`. If there is no such child, one is appended. */
export function changeChild(
  parent: XmlElement,
  name: string,
  change: (child: XmlElement) => XmlElement,
): XmlElement {
  const found = firstChild(parent, name);
  if (found === undefined)
    return withChildren(parent, [...parent.children, change(newXmlElement(name))]);
  return replaceChild(parent, found, change(found));
}

export function replaceChild(parent: XmlElement, old: XmlNode, next: XmlNode): XmlElement {
  if (old === next) return parent;
  return withChildren(
    parent,
    parent.children.map((child) => (child === old ? next : child)),
  );
}

/** Yields every element of the tree in document order. The traversal is iterative, so depth adds no cost. */
export function* everyElement(root: XmlElement): Generator<XmlElement> {
  const stack: XmlElement[] = [root];
  for (let next = stack.pop(); next !== undefined; next = stack.pop()) {
    yield next;
    for (let index = next.children.length - 1; index >= 0; index -= 1) {
      const child = next.children[index];
      if (child?.kind === 'element') stack.push(child);
    }
  }
}

/** Returns whether two nodes have the same name, attributes (in any order) and children (in order). */
export function sameXml(a: XmlNode, b: XmlNode): boolean {
  if (a === b) return true;
  if (a.kind !== 'element' || b.kind !== 'element') {
    return a.kind !== 'element' && b.kind !== 'element' && a.kind === b.kind && a.text === b.text;
  }
  if (a.name !== b.name || a.children.length !== b.children.length) return false;
  const keys = Object.keys(a.attributes);
  if (keys.length !== Object.keys(b.attributes).length) return false;
  if (keys.some((key) => a.attributes[key] !== b.attributes[key])) return false;
  return a.children.every((child, index) => {
    const other = b.children[index];
    return other !== undefined && sameXml(child, other);
  });
}
