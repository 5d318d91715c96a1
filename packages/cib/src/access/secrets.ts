/** Finds and masks secrets in a CIB. `privateNames` lists the parameters that agents declare as private. */
import { maskSecretValue, SECRET_MASK, secretsInValue } from '@holdfast/base';
import { everyElement, withAttributes, withChildren } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';

/** These digests are computed from all parameters, so they could be used to guess passwords offline. */
const DIGESTS: readonly string[] = ['op-digest', 'op-restart-digest'];

/** Masks the attributes of one element, and leaves its children unchanged. */
export type ElementMasker = (element: XmlElement) => XmlElement;

export function withoutDigests(element: XmlElement): XmlElement {
  const shown = Object.entries(element.attributes).filter(([name]) => !DIGESTS.includes(name));
  if (shown.length === Object.keys(element.attributes).length) return element;
  // Without the marker, a simulation would take the missing digests for changed parameters.
  return { ...element, attributes: { ...Object.fromEntries(shown), 'op-digests-masked': 'true' } };
}

/**
 * Returns the name that determines whether the element's `value` is secret, or undefined if the element cannot hold a
 * secret.
 */
export function valueNameOf({ name, attributes }: XmlElement): string | undefined {
  if (name === 'nvpair') return attributes['name'];
  return name === 'recipient' ? name : undefined;
}

export function maskXmlTree(element: XmlElement, mask: ElementMasker): XmlElement {
  const children = element.children.map((child) =>
    child.kind === 'element' ? maskXmlTree(child, mask) : child,
  );
  return withChildren(mask(element), children);
}

/** Returns the tree with the recognized secrets masked in its values, for a reader who may see everything. */
export function maskCibSecrets(root: XmlElement, privateNames: readonly string[] = []): XmlElement {
  return maskXmlTree(root, (element) => {
    const name = valueNameOf(element);
    const { value } = element.attributes;
    if (name === undefined || value === undefined) return element;
    const masked = maskSecretValue(name, value, privateNames);
    return masked === value ? element : withAttributes(element, { value: masked });
  });
}

/** Returns true if the element's value is, or contains, the mask. A longer row of asterisks is not the mask. */
export function hasMaskedSecret(element: XmlElement): boolean {
  const { value = '' } = element.attributes;
  return valueNameOf(element) !== undefined && /(?<!\*)\*{6}(?!\*)/.test(value);
}

/** Returns all secrets in the values below `root`. */
export function cibSecretValues(
  root: XmlElement,
  privateNames: readonly string[] = [],
): readonly string[] {
  return [...everyElement(root)].flatMap((element) => {
    const name = valueNameOf(element);
    const { value = '' } = element.attributes;
    return name === undefined ? [] : secretsInValue(name, value, privateNames);
  });
}

/** Returns true if `shown` is the value of `element` with its secrets masked. */
export function isMaskedValueOf(element: XmlElement, shown: string): boolean {
  const name = valueNameOf(element);
  const { value } = element.attributes;
  return name !== undefined && value !== undefined && isMaskedText(value, shown);
}

export function isMaskedText(value: string, shown: string): boolean {
  if (!shown.includes(SECRET_MASK)) return false;
  // This function does not know which names were private when the value was shown, so compare only the unmasked parts.
  let from = 0;
  return shown.split(SECRET_MASK).every((part, index, parts) => {
    const at = index === parts.length - 1 ? value.length - part.length : value.indexOf(part, from);
    const fits = at >= from && value.startsWith(part, at) && (index > 0 || at === 0);
    from = at + part.length;
    return fits;
  });
}

/**
 * Returns the elements of `edited` that would store the mask in place of a secret. A value that `before` has under the
 * same ID is unchanged, or was hidden from the user and is restored by the merge.
 */
export function newMaskedValues(before: XmlElement, edited: XmlElement): readonly XmlElement[] {
  const maskedIn = (root: XmlElement): readonly XmlElement[] =>
    [...everyElement(root)].filter(hasMaskedSecret);
  const masked = maskedIn(edited);
  if (masked.length === 0) return masked;
  const keyOf = ({ attributes: { id, name, value } }: XmlElement): string =>
    JSON.stringify([id, name, value]);
  const known = new Set(maskedIn(before).map(keyOf));
  return masked.filter((element) => !known.has(keyOf(element)));
}
