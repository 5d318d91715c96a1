/** Finds and masks secrets in a CIB. `privateNames` lists the parameters that agents declare as private. */
import {
  maskSecretsInText,
  maskSecretValue,
  redactSecretValues,
  SECRET_MASK,
  secretsInValue,
} from '@holdfast/base';
import { everyElement, withAttributes, withChildren } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';

/** These digests are computed from all parameters, so they could be used to guess passwords offline. */
const DIGESTS: readonly string[] = ['op-digest', 'op-restart-digest'];

/** Masks the attributes of one element, and leaves its children unchanged. */
export type ElementMasker = (element: XmlElement) => XmlElement;

/** Returns a masker for the elements of `root`. */
export function elementMasker(
  root: XmlElement,
  privateNames: readonly string[] = [],
): ElementMasker {
  let secrets: readonly string[] | undefined;
  const maskText = (element: XmlElement, attribute: string): XmlElement => {
    const text = element.attributes[attribute] ?? '';
    if (text === '') return element;
    secrets ??= cibSecretValues(root, privateNames);
    const masked = maskSecretsInText(redactSecretValues(text, secrets), privateNames);
    return withAttributes(element, { [attribute]: masked });
  };
  return (element) => {
    if (element.name === 'cib') return maskText(element, 'update-client');
    if (element.name === 'lrm_rsc_op') return maskText(withoutDigests(element), 'exit-reason');
    const name = valueNameOf(element);
    const { value } = element.attributes;
    if (name === undefined || value === undefined) return element;
    const masked = maskSecretValue(name, value, privateNames);
    return masked === value ? element : withAttributes(element, { value: masked });
  };
}

function withoutDigests(element: XmlElement): XmlElement {
  const shown = Object.entries(element.attributes).filter(([name]) => !DIGESTS.includes(name));
  if (shown.length === Object.keys(element.attributes).length) return element;
  // Without the marker, a simulation would take the missing digests for changed parameters.
  return { ...element, attributes: { ...Object.fromEntries(shown), 'op-digests-masked': 'true' } };
}

/**
 * Returns the name that determines whether the element's `value` is secret, or undefined if the element cannot hold a
 * secret.
 */
function valueNameOf({ name, attributes }: XmlElement): string | undefined {
  if (name === 'nvpair') return attributes['name'];
  return name === 'recipient' ? name : undefined;
}

export function maskXmlTree(element: XmlElement, mask: ElementMasker): XmlElement {
  const children = element.children.map((child) =>
    child.kind === 'element' ? maskXmlTree(child, mask) : child,
  );
  return withChildren(mask(element), children);
}

/** Returns the tree with every secret masked. */
export function maskCibSecrets(root: XmlElement, privateNames: readonly string[] = []): XmlElement {
  return maskXmlTree(root, elementMasker(root, privateNames));
}

/** Returns true if the element's value is, or contains, the mask in place of a secret. */
export function hasMaskedSecret(element: XmlElement): boolean {
  const name = valueNameOf(element);
  const { value = '' } = element.attributes;
  if (name === undefined || !value.includes(SECRET_MASK)) return false;
  return (
    value === SECRET_MASK || secretsInValue(name, value.replaceAll(SECRET_MASK, 'x')).length > 0
  );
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
  if (name === undefined || value === undefined || !shown.includes(SECRET_MASK)) return false;
  // This function does not know which names were private when the value was shown, so compare only the unmasked parts.
  let from = 0;
  return shown.split(SECRET_MASK).every((part, index, parts) => {
    const at = index === parts.length - 1 ? value.length - part.length : value.indexOf(part, from);
    const fits = at >= from && value.startsWith(part, at) && (index > 0 || at === 0);
    from = at + part.length;
    return fits;
  });
}
