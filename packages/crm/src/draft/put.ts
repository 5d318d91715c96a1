/** Parsed objects into the draft: nothing is changed where anything is wrong. */
import { fail, ok, type Result } from '@holdfast/base';
import { childElements, uniqueCibId, withChildren, type XmlElement } from '@holdfast/cib';
import { assignIds } from '../language/assign-ids.ts';
import { crmCommentNode } from '../language/comments.ts';
import type { ParsedCrmObject } from '../language/parsed.ts';
import { isCrmResourceElement } from '../language/resource-elements.ts';
import {
  appendToCibSection,
  changeCibSection,
  cibSectionOf,
  everyCrmObject,
  replaceXmlElement,
} from './cib-objects.ts';
import { idsOfCrmObject, idsTakenInDraft, keepDraftIds, takeDraftIds } from './draft-ids.ts';
import { putCrmNode, putPropertySet, putFencingTopology } from './put-cluster-objects.ts';
import { putCrmOperation, putCrmResource } from './put-resource.ts';

export type PutOptions = {
  /** Lines of comment that belong to the object. */
  readonly comments?: readonly string[];
  /** Replace what has the same id (load update); otherwise that is refused. */
  readonly isUpdate?: boolean;
};

/** `cib` with the object in it; the fault is one sentence. */
export function putCrmObject(
  cib: XmlElement,
  parsed: ParsedCrmObject,
  options: PutOptions = {},
): Result<XmlElement, string> {
  const { comments = [], isUpdate = false } = options;
  switch (parsed.kind) {
    case 'resource': {
      const object = withComments(parsed.element, comments);
      const refusal = clash(cib, object, isUpdate);
      return refusal === undefined ? putCrmResource(cib, object, parsed.members) : fail(refusal);
    }
    case 'constraint':
    case 'tag':
    case 'alert':
    case 'acl':
      return putPlain(cib, withComments(parsed.element, comments), isUpdate);
    case 'xml':
      return putXml(cib, withComments(parsed.element, comments), isUpdate);
    case 'node':
      return ok(putCrmNode(cib, withComments(parsed.element, comments)));
    case 'set':
      return ok(putPropertySet(cib, parsed.section, withComments(parsed.element, comments)));
    case 'topology':
      return putFencingTopology(cib, parsed.levels, comments.map(crmCommentNode));
    case 'op':
      return putCrmOperation(cib, parsed.resource, parsed.element);
  }
}

function withComments(object: XmlElement, comments: readonly string[]): XmlElement {
  if (comments.length === 0) return object;
  return withChildren(object, [...comments.map(crmCommentNode), ...object.children]);
}

/** What has this id already. */
function sameNamed(cib: XmlElement, object: XmlElement): XmlElement | undefined {
  const id = uniqueCibId(object);
  if (id === undefined || !idsTakenInDraft(cib).has(id)) return undefined;
  return everyCrmObject(cib).find((each) => uniqueCibId(each) === id);
}

/** Refused where the id is taken by something else, or by the same thing and this is no update. */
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
  if (existing !== undefined) for (const id of idsOfCrmObject(existing)) taken.delete(id);
  const made = assignIds(object, taken);
  const next =
    existing === undefined
      ? appendToCibSection(cib, cibSectionOf(object.name) ?? '', made)
      : replaceXmlElement(cib, existing, made);
  keepDraftIds(next, taken);
  return ok(next);
}

/** A raw element, filed by its name; defaults and the topology stand in their sections. */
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
  return refusal === undefined ? putCrmResource(cib, object, []) : fail(refusal);
}
