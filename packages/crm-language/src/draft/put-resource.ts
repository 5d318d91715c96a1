/** Adds resources and their members to the draft. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  changeChild,
  childElements,
  firstChild,
  withChildren,
  type XmlElement,
} from '@holdfast/cib';
import { assignIds } from '../syntax/assign-ids.ts';
import { suggestShellWord } from '../syntax/cursor.ts';
import { isCrmResourceElement } from '../syntax/resource-elements.ts';
import {
  appendToCibSection,
  changeCibSection,
  everyResourceElement,
  findResourceElement,
  parentResource,
  replaceXmlElement,
} from './cib-objects.ts';
import { idsOfObject, idsTakenInDraft, keepDraftIds, takeDraftIds } from './draft-ids.ts';

/**
 * Replaces the resource with the same ID, or appends the resource if it is new. `members` must already exist and are
 * moved into it. Former members that are no longer listed move to the top level.
 */
export function putResource(
  cib: XmlElement,
  object: XmlElement,
  members: readonly string[],
): Result<XmlElement, string> {
  const { id = '' } = object.attributes;
  const inside: XmlElement[] = [];
  for (const member of members) {
    const taken = takeMember(cib, object, member);
    if (!taken.ok) return taken;
    if (inside.includes(taken.value)) return fail(`${id} lists ${member} twice`);
    inside.push(taken.value);
  }
  const own = nestedResources(object);
  const existing = findKnownResource(cib, id);
  const former = existing === undefined ? [] : childElements(existing).filter(isCrmResourceElement);
  const freed = former.filter((each) => !inside.includes(each) && !own.has(idOf(each)));

  const ids = takeDraftIds(cib);
  const replaced = [...own].flatMap((each) => findKnownResource(cib, each) ?? []);
  for (const old of existing === undefined ? replaced : [existing, ...replaced])
    for (const each of idsOfObject(old)) ids.delete(each);
  const made = assignIds(object, ids);
  const whole = withChildren(made, [...made.children, ...inside]);

  const rest = withoutResources(cib, new Set([...inside, ...freed, ...replaced]));
  const old = existing === undefined ? undefined : findResourceElement(rest, id);
  let next =
    old === undefined
      ? appendToCibSection(rest, 'resources', whole)
      : replaceXmlElement(rest, old, whole);
  for (const each of freed) next = appendToCibSection(next, 'resources', each);
  keepDraftIds(next, ids);
  return ok(next);
}

/**
 * Finds a resource. The ID cache is checked first, so that loading thousands of new resources does not require a full
 * scan for each one.
 */
function findKnownResource(cib: XmlElement, id: string): XmlElement | undefined {
  return idsTakenInDraft(cib).has(id) ? findResourceElement(cib, id) : undefined;
}

function idOf(object: XmlElement): string {
  return object.attributes['id'] ?? '';
}

/** Returns the IDs of the resources nested in a raw XML element. */
function nestedResources(object: XmlElement): ReadonlySet<string> {
  const inside = childElements(object).filter(isCrmResourceElement);
  return new Set(inside.flatMap((each) => [idOf(each), ...nestedResources(each)]));
}

function withoutResources(cib: XmlElement, gone: ReadonlySet<XmlElement>): XmlElement {
  if (gone.size === 0) return cib;
  const prune = (parent: XmlElement): XmlElement => {
    if (!parent.children.some((child) => child.kind === 'element' && isCrmResourceElement(child)))
      return parent;
    const kept = parent.children.filter((child) => child.kind !== 'element' || !gone.has(child));
    return withChildren(
      parent,
      kept.map((child) => (child.kind === 'element' ? prune(child) : child)),
    );
  };
  return changeCibSection(cib, 'resources', prune);
}

function takeMember(
  cib: XmlElement,
  collection: XmlElement,
  member: string,
): Result<XmlElement, string> {
  const found = findResourceElement(cib, member);
  if (found === undefined || found.name === 'template') return fail(noResource(cib, member));
  const isFit =
    collection.name === 'clone' || collection.name === 'master'
      ? found.name === 'primitive' || found.name === 'group'
      : found.name === 'primitive';
  if (!isFit)
    return fail(`a ${collection.name} cannot contain ${member}, which is a ${found.name}`);
  const parent = parentResource(cib, member);
  if (parent !== undefined && idOf(parent) !== idOf(collection)) {
    return fail(`${member} is already in ${idOf(parent)}`);
  }
  return ok(found);
}

function noResource(cib: XmlElement, id: string): string {
  return `there is no resource ${id}.${suggestShellWord(id, everyResourceElement(cib).map(idOf))}`;
}

/** Adds an operation to an existing resource. */
export function putOperation(
  cib: XmlElement,
  resource: string,
  operation: XmlElement,
): Result<XmlElement, string> {
  const primitive = findResourceElement(cib, resource);
  if (primitive === undefined) return fail(noResource(cib, resource));
  if (primitive.name !== 'primitive')
    return fail(`${resource} is a ${primitive.name}; specify one of its primitives`);
  const next = changeChild(primitive, 'operations', (operations) =>
    withChildren(operations, [...operations.children, operation]),
  );
  if (firstChild(next, 'operations') === undefined) return ok(cib);
  return ok(replaceXmlElement(cib, primitive, assignIds(next, takeDraftIds(cib))));
}
