/** Selects elements of libvirt's XML documents by a path of names, such as `devices/disk`. */
import { childElements, type XmlElement } from '@holdfast/cib';

/** The name `*` matches any element. */
export function elementsAt(root: XmlElement, path: string): readonly XmlElement[] {
  return path
    .split('/')
    .reduce<readonly XmlElement[]>(
      (found, name) =>
        found.flatMap((each) => childElements(each, name === '*' ? undefined : name)),
      [root],
    );
}

export function hasElement(root: XmlElement, path: string): boolean {
  return elementsAt(root, path).length > 0;
}

/** Returns the text of each element or, for a path such as `source@file`, its attribute. */
export function valuesAt(root: XmlElement, path: string): readonly string[] {
  const [names = '', attribute] = path.split('@');
  return (names === '' ? [root] : elementsAt(root, names))
    .map((each) => (attribute === undefined ? textOf(each) : (each.attributes[attribute] ?? '')))
    .filter((value) => value !== '');
}

/** Returns the first value at any of the paths. */
export function valueAt(root: XmlElement, ...paths: readonly string[]): string | undefined {
  return paths.flatMap((path) => valuesAt(root, path))[0];
}

function textOf({ children }: XmlElement): string {
  return children
    .map((each) => (each.kind === 'text' ? each.text : ''))
    .join('')
    .trim();
}
