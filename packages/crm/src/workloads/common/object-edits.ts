/** Adds, moves and removes the configuration objects of a finished setup. */
import { fail, ok } from '@holdfast/base';
import { manualMoveKind, withChildren, type XmlElement } from '@holdfast/cib';
import {
  changeCibSection,
  cibSectionElements,
  findCrmObject,
  moveConstraintsIn,
  parseCrmObject,
  putCrmObject,
  removeCrmObject,
  replaceXmlElement,
} from '@holdfast/crm-language';
import { requireResource } from '../../core/cib/resource-edits.ts';
import { type CrmObject, objectId } from './objects.ts';
import type { CibEdit } from './override.ts';
import { idOf } from './setups.ts';

/** The constraints of a resource that joins a new group then apply to that group. */
export function addObject(object: CrmObject): CibEdit {
  return (cib) => {
    if (findCrmObject(cib, objectId(object)) !== undefined)
      return fail(`the configuration already contains ${objectId(object)}`);
    const parsed = parseCrmObject(object);
    if (!parsed.ok) return parsed;
    const put = putCrmObject(cib, parsed.value);
    return put.ok ? ok(moveConstraintsIn(cib, put.value, parsed.value).cib) : put;
  };
}

/** The constraints that refer to the object are deleted too. The members of a group or clone move to the top level. */
export function deleteObject(id: string): CibEdit {
  return (cib) => ok(removeCrmObject(cib, id)?.cib ?? cib);
}

/** Moves a resource to the top level, or to a position among the children of a group. */
export function moveResource(
  id: string,
  to?: { readonly group: string; readonly before: (member: XmlElement) => boolean },
): CibEdit {
  return (cib) => {
    const found = requireResource(cib, id);
    if (!found.ok) return found;
    const rest = replaceXmlElement(cib, found.value, undefined);
    if (to === undefined)
      return ok(
        changeCibSection(rest, 'resources', (all) =>
          withChildren(all, [...all.children, found.value]),
        ),
      );
    const group = requireResource(rest, to.group);
    if (!group.ok) return group;
    const { children } = group.value;
    const index = children.findIndex((each) => each.kind === 'element' && to.before(each));
    const placed = children.toSpliced(index === -1 ? children.length : index, 0, found.value);
    return ok(replaceXmlElement(rest, group.value, withChildren(group.value, placed)));
  };
}

/** The ID of such a constraint contains that of its resource, so `crm resource clear` would not find it after a change. */
export function findManualMoveErrors(cib: XmlElement, name: string, id: string): readonly string[] {
  return cibSectionElements(cib, 'constraints')
    .filter((each) => each.attributes['rsc'] === id && manualMoveKind(idOf(each), id) !== undefined)
    .map((each) => `${name} has the constraint ${idOf(each)}; run crm resource clear ${id} first`);
}
