/** What those who may only read do not see. */
import { isSecretName, SECRET_MASK } from '@holdfast/base';
import { everyElement, withAttributes, withChildren } from '../xml-walk.ts';
import type { XmlElement } from '../xml.ts';

/** They are made from all parameters: whoever has one can try passwords against it. */
const DIGESTS: readonly string[] = ['op-digest', 'op-restart-digest'];

/** The same document with stars for every value that opens a door. */
export function maskCibSecrets(element: XmlElement): XmlElement {
  const children = element.children.map((child) =>
    child.kind === 'element' ? maskCibSecrets(child) : child,
  );
  return withChildren(maskElementSecret(element), children);
}

/** The same for the element alone, whatever is in it. */
export function maskElementSecret(element: XmlElement): XmlElement {
  if (isSecretPair(element)) return withAttributes(element, { value: SECRET_MASK });
  if (element.name !== 'lrm_rsc_op') return element;
  const shown = Object.entries(element.attributes).filter(([name]) => !DIGESTS.includes(name));
  return { ...element, attributes: Object.fromEntries(shown) };
}

export function isSecretPair({ name, attributes }: XmlElement): boolean {
  return name === 'nvpair' && isSecretName(attributes['name'] ?? '');
}

/** The values of all secret parameters below this element. */
export function cibSecretValues(root: XmlElement): readonly string[] {
  return [...everyElement(root)]
    .filter(isSecretPair)
    .map(({ attributes }) => attributes['value'] ?? '');
}
