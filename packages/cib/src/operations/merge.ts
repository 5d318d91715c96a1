/** Merges one element into another. Attributes are set and children are merged or added, but nothing is removed. */
import { score, ownValue } from '@holdfast/base';
import { parseCibScore } from '../model/literals.ts';
import { withChildren } from '../xml/walk.ts';
import type { XmlElement, XmlNode } from '../xml/xml.ts';
import { isSameObject } from './match.ts';

export function mergeElement(target: XmlElement, data: XmlElement): XmlElement {
  let children: readonly XmlNode[] = target.children;
  for (const child of data.children) children = mergeChild(children, child);
  const attributes = { ...target.attributes };
  for (const [name, value] of Object.entries(data.attributes)) {
    attributes[name] = expandCibIncrement(name, value, ownValue(target.attributes, name));
  }
  return { ...withChildren(target, children), attributes };
}

function mergeChild(children: readonly XmlNode[], data: XmlNode): readonly XmlNode[] {
  if (data.kind !== 'element') {
    const isThere = children.some((each) => each.kind === data.kind && each.text === data.text);
    return isThere ? children : [...children, data];
  }
  const found = children.find((each) => each.kind === 'element' && isMeant(each, data));
  if (found?.kind !== 'element') return [...children, newElementFrom(data)];
  const merged = mergeElement(found, data);
  return children.map((each) => (each === found ? merged : each));
}

function isMeant(element: XmlElement, data: XmlElement): boolean {
  return isSameObject(element, data) && element.attributes['id-ref'] === data.attributes['id-ref'];
}

/** Returns `data` as a new element. Increments such as `score++` start from 0. */
export function newElementFrom(data: XmlElement): XmlElement {
  const attributes: Record<string, string> = {};
  for (const [name, value] of Object.entries(data.attributes)) {
    attributes[name] = expandCibIncrement(name, value, undefined);
  }
  const children = data.children.map((child) =>
    child.kind === 'element' ? newElementFrom(child) : child,
  );
  return { ...data, attributes, children };
}

/** Evaluates increments such as `score="score++"` and `score="score+=5"`. */
export function expandCibIncrement(
  name: string,
  value: string,
  before: string | undefined,
): string {
  if (!value.startsWith(name)) return value;
  const rest = value.slice(name.length);
  if (!rest.startsWith('++') && !rest.startsWith('+=')) return value;
  const step = rest.startsWith('++') ? 1 : (parseCibScore(rest.slice(2)) ?? 0);
  return String(score((parseCibScore(before) ?? 0) + step));
}
