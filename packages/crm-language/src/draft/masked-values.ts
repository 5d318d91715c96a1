/** Restores masked secrets, so that the output of `show` can be loaded again without losing them. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  everyElement,
  hasMaskedSecret,
  isMaskedValueOf,
  withAttributes,
  withChildren,
  type XmlElement,
} from '@holdfast/cib';
import type { ParsedCrmObject } from '../syntax/parsed.ts';
import { cibSectionElements, findCrmObject } from './cib-objects.ts';

const OWNER = /^(primitive|template|group|clone|master|bundle|alert|node)$/;

/**
 * Replaces each masked value with the real value from the same object in `cib`. Fails if a mask would overwrite a
 * value that it was not derived from. A mask with no counterpart is left in place so that the caller's checks can
 * report it.
 */
export function restoreMaskedValues(
  cib: XmlElement,
  parsed: ParsedCrmObject,
): Result<ParsedCrmObject, string> {
  if (parsed.kind === 'topology' || ![...everyElement(parsed.element)].some(hasMaskedSecret))
    return ok(parsed);
  const lost: string[] = [];
  const restore = (element: XmlElement, inherited: XmlElement | undefined): XmlElement => {
    const isOwner = element === parsed.element || OWNER.test(element.name);
    const owner = isOwner ? counterpartOf(cib, element) : inherited;
    const children = element.children.map((child) =>
      child.kind === 'element' ? restore(child, owner) : child,
    );
    const next = withChildren(element, children);
    if (owner === undefined || !hasMaskedSecret(element)) return next;
    const { name, value: shown = '' } = element.attributes;
    const stored = [...everyElement(owner)].filter(
      (each) => each.name === element.name && each.attributes['name'] === name,
    );
    const [value, ...others] = new Set(
      stored.filter((each) => isMaskedValueOf(each, shown)).map((each) => each.attributes['value']),
    );
    if (value !== undefined && others.length === 0) return withAttributes(next, { value });
    if (stored.length > 0) lost.push(`${owner.attributes['id'] ?? ''}: ${name ?? 'the recipient'}`);
    return next;
  };
  const element = restore(parsed.element, undefined);
  const [first] = lost;
  if (first === undefined) return ok({ ...parsed, element });
  return fail(
    `${first} is the placeholder that "show" prints for a secret and would overwrite the real value; use "save" to export the real value`,
  );
}

function counterpartOf(cib: XmlElement, { name, attributes }: XmlElement): XmlElement | undefined {
  if (name !== 'node') return findCrmObject(cib, attributes['id'] ?? '');
  return cibSectionElements(cib, 'nodes').find(
    (node) => node.attributes['uname'] === attributes['uname'],
  );
}
