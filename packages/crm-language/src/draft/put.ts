/** Adds parsed objects to the draft. On any error, the draft is left unchanged. */
import { fail, ok, type Result } from '@holdfast/base';
import { childElements, uniqueCibId, withChildren, type XmlElement } from '@holdfast/cib';
import { assignIds } from '../syntax/assign-ids.ts';
import { commentNode } from '../syntax/comments.ts';
import type { ParsedCrmObject } from '../syntax/parsed.ts';
import { isCrmResourceElement } from '../syntax/resource-elements.ts';
import {
  appendToCibSection,
  changeCibSection,
  cibSectionOf,
  everyCrmObject,
  replaceXmlElement,
} from './cib-objects.ts';
import { idsOfObject, idsTakenInDraft, keepDraftIds, takeDraftIds } from './draft-ids.ts';
import { resolveIdReferences } from './id-references.ts';
import { putNode, putPropertySet, putFencingTopology } from './put-cluster-objects.ts';
import { putOperation, putResource } from './put-resource.ts';

export type PutOptions = {
  /** Comment lines attached to the object. */
  readonly comments?: readonly string[];
  /** If true, an object with the same ID is replaced (`load update`). Otherwise a duplicate ID is rejected. */
  readonly isUpdate?: boolean;
};

/** Returns `cib` with the object added, or a one-sentence error. */
export function putCrmObject(
  cib: XmlElement,
  parsed: ParsedCrmObject,
  options: PutOptions = {},
): Result<XmlElement, string> {
  if (parsed.kind === 'topology' || parsed.kind === 'xml') return putResolved(cib, parsed, options);
  const resolved = resolveIdReferences(cib, parsed.element);
  if (!resolved.ok) return resolved;
  return putResolved(resolved.value.cib, { ...parsed, element: resolved.value.object }, options);
}

function putResolved(
  cib: XmlElement,
  parsed: ParsedCrmObject,
  options: PutOptions,
): Result<XmlElement, string> {
  const { comments = [], isUpdate = false } = options;
  switch (parsed.kind) {
    case 'resource': {
      const object = withComments(parsed.element, comments);
      const refusal = clash(cib, object, isUpdate);
      return refusal === undefined ? putResource(cib, object, parsed.members) : fail(refusal);
    }
    case 'constraint':
    case 'tag':
    case 'alert':
    case 'acl':
      return putPlain(cib, withComments(parsed.element, comments), isUpdate);
    case 'xml':
      return putXml(cib, withComments(parsed.element, comments), isUpdate);
    case 'node':
      return ok(putNode(cib, withComments(parsed.element, comments)));
    case 'set':
      return ok(putPropertySet(cib, parsed.section, withComments(parsed.element, comments)));
    case 'topology':
      return putFencingTopology(cib, parsed.levels, comments.map(commentNode));
    case 'op':
      return putOperation(cib, parsed.resource, parsed.element);
  }
}

function withComments(object: XmlElement, comments: readonly string[]): XmlElement {
  if (comments.length === 0) return object;
  return withChildren(object, [...comments.map(commentNode), ...object.children]);
}

/** Returns the existing object with the same ID, if any. */
function sameNamed(cib: XmlElement, object: XmlElement): XmlElement | undefined {
  const id = uniqueCibId(object);
  if (id === undefined || !idsTakenInDraft(cib).has(id)) return undefined;
  return everyCrmObject(cib).find((each) => uniqueCibId(each) === id);
}

/**
 * Returns an error if the ID belongs to a different kind of object, or if the object exists and this is not an
 * update.
 */
function clash(cib: XmlElement, object: XmlElement, isUpdate: boolean): string | undefined {
  const { id = '' } = object.attributes;
  const existing = sameNamed(cib, object);
  if (existing === undefined) {
    return idsTakenInDraft(cib).has(id)
      ? `the id ${id} is already used by an element of another object`
      : undefined;
  }
  if (existing.name !== object.name && cibSectionOf(existing.name) !== cibSectionOf(object.name)) {
    return `${id} already exists as ${existing.name}`;
  }
  return isUpdate ? undefined : `${id} already exists; change it with "set", or delete it first`;
}

function putPlain(
  cib: XmlElement,
  object: XmlElement,
  isUpdate: boolean,
): Result<XmlElement, string> {
  const refusal = clash(cib, object, isUpdate);
  if (refusal !== undefined) return fail(refusal);
  const existing = sameNamed(cib, object);
  const taken = takeDraftIds(cib);
  if (existing !== undefined) for (const id of idsOfObject(existing)) taken.delete(id);
  const made = assignIds(object, taken);
  const next =
    existing === undefined
      ? appendToCibSection(cib, cibSectionOf(object.name) ?? '', made)
      : replaceXmlElement(cib, existing, made);
  keepDraftIds(next, taken);
  return ok(next);
}

/**
 * Adds a raw XML element to the section determined by the element's name. Defaults and the fencing topology are given
 * as whole sections.
 */
function putXml(
  cib: XmlElement,
  object: XmlElement,
  isUpdate: boolean,
): Result<XmlElement, string> {
  const { name } = object;
  if (name === 'fencing-topology') {
    const empty = changeCibSection(cib, name, (found) => withChildren(found, []));
    const made = assignIds(object, takeDraftIds(empty));
    return ok(changeCibSection(empty, name, (found) => withChildren(found, made.children)));
  }
  if (name === 'crm_config' || name === 'rsc_defaults' || name === 'op_defaults') {
    let next = cib;
    for (const set of childElements(object)) next = putPropertySet(next, name, set);
    return ok(next);
  }
  if (cibSectionOf(name) === undefined)
    return fail(`xml: <${name}> does not belong to any configuration section`);
  if (object.attributes['id'] === undefined) return fail(`xml: <${name}> needs an id`);
  if (!isCrmResourceElement(object)) return putPlain(cib, object, isUpdate);
  const refusal = clash(cib, object, isUpdate);
  return refusal === undefined ? putResource(cib, object, []) : fail(refusal);
}
