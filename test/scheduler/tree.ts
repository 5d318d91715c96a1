/** A mutable XML tree, used to derive new inputs from recorded ones. */
import type { XmlElement, XmlNode } from '@holdfast/cib';

export type Tree = {
  name: string;
  readonly attributes: Map<string, string>;
  children: (Tree | XmlNode)[];
};

export type Found = { readonly tree: Tree; readonly parent: Tree };

export function loosen({ name, attributes, children }: XmlElement): Tree {
  return {
    name,
    attributes: new Map(Object.entries(attributes)),
    children: children.map((child) => (child.kind === 'element' ? loosen(child) : child)),
  };
}

export function tighten({ name, attributes, children }: Tree): XmlElement {
  return {
    kind: 'element',
    name,
    attributes: Object.fromEntries(attributes),
    children: children.map((child) => ('kind' in child ? child : tighten(child))),
  };
}

/** Returns all descendant elements of `parent` in document order, with parents before their children. */
export function below(parent: Tree): readonly Found[] {
  return parent.children.flatMap((child) =>
    'kind' in child ? [] : [{ tree: child, parent }, ...below(child)],
  );
}

/** Returns the child elements, filtered by `name` if it is given. */
export function elements(parent: Tree, name?: string): readonly Tree[] {
  return parent.children.filter(
    (child): child is Tree => !('kind' in child) && (name === undefined || child.name === name),
  );
}
