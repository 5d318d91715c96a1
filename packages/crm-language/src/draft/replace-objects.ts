/**
 * Compares objects that were exported as text with their edited version, to find the added, unchanged and deleted
 * ones.
 */
import { childElements, everyElement, withChildren, type XmlElement } from '@holdfast/cib';
import { commentsOf, showComment } from '../syntax/comments.ts';
import { parsedShellNormalForm, shellNormalForm } from '../syntax/normal-form.ts';
import type { ParsedCrmObject } from '../syntax/parsed.ts';
import { isCrmResourceElement } from '../syntax/resource-elements.ts';
import { appendToCibSection, everyCrmObject, replaceXmlElement } from './cib-objects.ts';

type Written = { readonly parsed: ParsedCrmObject; readonly comments: readonly string[] };

type Replacement<Object> = {
  readonly cib: XmlElement;
  /** The objects that still have to be added. */
  readonly objects: readonly Object[];
  /** IDs of the objects that are missing from the edited text. Other objects may still refer to them. */
  readonly gone: readonly string[];
};

/**
 * Returns `cib` without the objects that are missing from `written`, ready to receive the changed objects. Unchanged
 * objects are preserved exactly.
 */
export function prepareReplacement<Object extends Written>(
  cib: XmlElement,
  replaced: readonly XmlElement[],
  written: readonly Object[],
): Replacement<Object> {
  let objects = written;
  let next = cib;
  const gone: string[] = [];
  const inXml = new Set(written.flatMap(resourcesInXml));
  for (const old of replaced) {
    const name = nameOfObject(old);
    const now = objects.find(({ parsed }) => nameOfParsed(parsed) === name);
    // In the XML, this resource is nested in another resource, and the parent is compared together with its members.
    if (now === undefined && inXml.has(name)) continue;
    const isKept = now !== undefined && isUntouched(old, now);
    if (isKept) objects = objects.filter((each) => each !== now);
    else next = emptied(next, name, now === undefined);
    if (now === undefined) gone.push(old.attributes['id'] ?? '');
  }
  return { cib: next, objects, gone };
}

function nameOfObject({ name, attributes }: XmlElement): string {
  if (name === 'fencing-topology') return name;
  return name === 'node' ? `node ${attributes['uname'] ?? ''}` : (attributes['id'] ?? '');
}

function nameOfParsed(parsed: ParsedCrmObject): string {
  if (parsed.kind === 'topology') return 'fencing-topology';
  if (parsed.kind === 'op') return '';
  const [inside] = childElements(parsed.element);
  const isWrapped = /^(rsc|op)_defaults$/.test(parsed.element.name);
  return nameOfObject(isWrapped && inside !== undefined ? inside : parsed.element);
}

/**
 * Returns the names of the resources in an XML object. XML nests whole member resources instead of listing their
 * names.
 */
function resourcesInXml({ parsed }: Written): readonly string[] {
  if (parsed.kind !== 'xml') return [];
  return [...everyElement(parsed.element)].filter(isCrmResourceElement).map(nameOfObject);
}

function formWithMembers(object: XmlElement): string {
  const resources = [...everyElement(object)].filter(isCrmResourceElement);
  return [object, ...resources].map(shellNormalForm).join('');
}

function isUntouched(old: XmlElement, { parsed, comments }: Written): boolean {
  const before = commentsOf(old).map(showComment).join('');
  const isSame =
    parsed.kind === 'xml'
      ? formWithMembers(parsed.element) === formWithMembers(old)
      : parsedShellNormalForm(parsed) === shellNormalForm(old);
  return isSame && comments.map((text) => `#${text}\n`).join('') === before;
}

/** Moves an object's members to the top level and empties the object in place, or removes it if `isGone` is set. */
function emptied(cib: XmlElement, name: string, isGone: boolean): XmlElement {
  const object = everyCrmObject(cib).find((each) => nameOfObject(each) === name);
  if (object === undefined) return cib;
  const members = childElements(object).filter(isCrmResourceElement);
  const isSet = /^(node|cluster_property_set|meta_attributes)$/.test(object.name);
  if (!isGone && members.length === 0 && !isSet) return cib;
  let next = replaceXmlElement(cib, object, isGone ? undefined : withChildren(object, []));
  for (const member of members) next = appendToCibSection(next, 'resources', member);
  return next;
}
