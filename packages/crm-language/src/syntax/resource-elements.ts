/** Identifies the CIB elements that are resources. Templates are not included. */
import type { XmlElement } from '@holdfast/cib';

const RESOURCES = /^(primitive|group|clone|master|bundle)$/;

export function isCrmResourceElement({ name }: Pick<XmlElement, 'name'>): boolean {
  return RESOURCES.test(name);
}
