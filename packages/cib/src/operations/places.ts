/** Finds and replaces elements by their position in a tree. */
import { childElements, withChildren } from '../xml/walk.ts';
import type { XmlPlace } from '../xpath/select.ts';
import type { XmlElement } from '../xml/xml.ts';

export function elementAt(root: XmlElement, place: XmlPlace): XmlElement | undefined {
  let found: XmlElement | undefined = root;
  for (const index of place) {
    const child: XmlElement['children'][number] | undefined = found?.children[index];
    found = child?.kind === 'element' ? child : undefined;
  }
  return found;
}

/**
 * Returns `root` with the element at `place` replaced by the result of `change`, or removed if that result is
 * undefined. The root itself is never removed.
 */
export function changeElementAt(
  root: XmlElement,
  place: XmlPlace,
  change: (element: XmlElement) => XmlElement | undefined,
): XmlElement {
  const [index, ...rest] = place;
  if (index === undefined) return change(root) ?? root;
  const child = root.children[index];
  if (child?.kind !== 'element') return root;
  const changed = rest.length === 0 ? change(child) : changeElementAt(child, rest, change);
  if (changed === child) return root;
  return withChildren(
    root,
    root.children.flatMap((each, at) => {
      if (at !== index) return [each];
      return changed === undefined ? [] : [changed];
    }),
  );
}

/** Returns the position of the first element in document order that satisfies `test`. */
export function findPlace(
  root: XmlElement,
  test: (element: XmlElement) => boolean,
): XmlPlace | undefined {
  if (test(root)) return [];
  for (const [index, child] of root.children.entries()) {
    if (child.kind !== 'element') continue;
    const below = findPlace(child, test);
    if (below !== undefined) return [index, ...below];
  }
  return undefined;
}

/** Returns the path of an element, such as `/cib/configuration/nodes/node[@id='1']`. */
export function writePath(root: XmlElement, place: XmlPlace): string {
  let path = pathStepOf(root);
  let element: XmlElement | undefined = root;
  for (const index of place) {
    element = elementAt(element, [index]);
    if (element === undefined) return path;
    path += pathStepOf(element);
  }
  return path;
}

export function pathStepOf({ name, attributes }: XmlElement): string {
  const { id } = attributes;
  return id === undefined ? `/${name}` : `/${name}[@id='${id}']`;
}

const STEP = /\/([^/[]+)(?:\[@id='([^']*)'\])?/gy;

/** Resolves a path from `writePath` to a position. A step without an ID selects the first child with that name. */
export function readPath(root: XmlElement, path: string): XmlPlace | undefined {
  const place: number[] = [];
  let element: XmlElement | undefined;
  let length = 0;
  for (const [step, name, id] of path.matchAll(STEP)) {
    length += step.length;
    const fits = (each: XmlElement): boolean =>
      each.name === name && (id === undefined || each.attributes['id'] === id);
    if (element === undefined) {
      if (!fits(root)) return undefined;
      element = root;
      continue;
    }
    const next: XmlElement | undefined = childElements(element).find(fits);
    if (next === undefined) return undefined;
    place.push(element.children.indexOf(next));
    element = next;
  }
  return element !== undefined && length === path.length ? place : undefined;
}
