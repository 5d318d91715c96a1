/** Modifies existing objects: `rename`, `modgroup` and `set`. */
import { fail, nearestWord, ok, type Result } from '@holdfast/base';
import {
  childElements,
  everyElement,
  firstChild,
  operationOptionValue,
  replaceChild,
  unifyOptionName,
  withAttributes,
  withChildren,
  type XmlElement,
} from '@holdfast/cib';
import {
  everyCrmObject,
  findCrmObject,
  findResourceElement,
  mapElements,
  parentResource,
  replaceXmlElement,
} from './cib-objects.ts';
import { idsTakenInDraft } from './draft-ids.ts';
import { ID_REFERENCE } from './orphans.ts';
import { releaseMember } from './released-members.ts';
import { isCrmResourceElement } from '../syntax/resource-elements.ts';

/** Attributes that hold the ID of another object. */
const REFERENCES: readonly string[] = ['rsc', 'with-rsc', 'first', 'then', 'template', 'reference'];

/** Renames an object and updates all references to it. */
export function renameCrmObject(
  cib: XmlElement,
  from: string,
  to: string,
): Result<XmlElement, string> {
  const object = findCrmObject(cib, from);
  if (object === undefined)
    return fail(`object ${from} does not exist.${suggestCrmObject(cib, from)}`);
  if (object.name === 'node') return fail('a node can be renamed only in corosync.conf');
  if (idsTakenInDraft(cib).has(to)) return fail(`the id ${to} is already in use`);
  return ok(
    mapElements(cib, (each) => {
      const isReference = ID_REFERENCE.test(each.name);
      const attributes: Record<string, string> = {};
      if (each.attributes['id'] === from && (isReference || each.name === object.name)) {
        attributes['id'] = to;
      }
      for (const name of REFERENCES) if (each.attributes[name] === from) attributes[name] = to;
      const devices = each.attributes['devices']?.split(',');
      if (devices?.includes(from) === true) {
        attributes['devices'] = devices.map((device) => (device === from ? to : device)).join(',');
      }
      return Object.keys(attributes).length === 0 ? each : withAttributes(each, attributes);
    }),
  );
}

export function suggestCrmObject(cib: XmlElement, id: string): string {
  const near = nearestWord(
    id,
    everyCrmObject(cib).map(({ attributes }) => attributes['uname'] ?? attributes['id'] ?? ''),
  );
  return near === undefined ? '' : ` Did you mean ${near}?`;
}

/** Implements `modgroup g add r [after|before x]` and `modgroup g remove r`. */
export function modifyGroup(cib: XmlElement, words: readonly string[]): Result<XmlElement, string> {
  const [id = '', action = '', member = '', where, anchor = ''] = words;
  const surplus = surplusOfModgroup(words);
  if (surplus !== undefined) return fail(`unexpected argument "${surplus}"`);
  const group = findResourceElement(cib, id);
  if (group?.name !== 'group') return fail(`there is no group ${id}.${suggestCrmObject(cib, id)}`);
  const isInside = childElements(group).some((each) => each.attributes['id'] === member);
  switch (action) {
    case 'add':
      if (isInside && where === undefined) return fail(`${member} is already in ${id}`);
      return addToGroup(cib, group, { member, where, anchor });
    case 'remove':
      return isInside ? removeFromGroup(cib, group, member) : fail(`${member} is not in ${id}`);
    default:
      return fail(
        'expected modgroup GROUP add RESOURCE [after|before RESOURCE] or remove RESOURCE',
      );
  }
}

function surplusOfModgroup(words: readonly string[]): string | undefined {
  return words[words[1] === 'remove' ? 3 : 5];
}

function addToGroup(
  cib: XmlElement,
  group: XmlElement,
  what: { readonly member: string; readonly where: string | undefined; readonly anchor: string },
): Result<XmlElement, string> {
  const { member, where, anchor } = what;
  const id = group.attributes['id'] ?? '';
  const found = findResourceElement(cib, member);
  if (found === undefined)
    return fail(`there is no resource ${member}.${suggestCrmObject(cib, member)}`);
  if (found.name !== 'primitive')
    return fail(`a group cannot contain ${member}, which is a ${found.name}`);
  const parent = parentResource(cib, member);
  if (parent !== undefined && parent !== group)
    return fail(`${member} is already in ${parent.attributes['id'] ?? ''}`);
  const rest = replaceXmlElement(cib, found, undefined);
  const current = findResourceElement(rest, id) ?? group;
  const children = [...current.children];
  if (where === undefined) children.push(found);
  else {
    const at = children.findIndex(
      (child) => child.kind === 'element' && child.attributes['id'] === anchor,
    );
    if (!/^(after|before)$/.test(where) || at < 0) return fail(`${anchor} is not in ${id}`);
    children.splice(where === 'after' ? at + 1 : at, 0, found);
  }
  return ok(replaceXmlElement(rest, current, withChildren(current, children)));
}

function removeFromGroup(
  cib: XmlElement,
  group: XmlElement,
  member: string,
): Result<XmlElement, string> {
  const members = childElements(group).filter(isCrmResourceElement);
  const found = members.find((each) => each.attributes['id'] === member);
  if (found === undefined || members.length === 1) {
    return fail(
      `${member} is the only member of ${group.attributes['id'] ?? ''}; delete the group instead`,
    );
  }
  const rest = replaceXmlElement(cib, found, undefined);
  return ok(releaseMember(cib, rest, found).cib);
}

/**
 * Changes an existing value. Implements `set id.attr value`, `set id.op.attr value` and `set id.op.interval.attr
 * value`.
 */
export function setDraftValue(
  draft: XmlElement,
  path: string,
  value: string,
): Result<XmlElement, string> {
  const [id, rest] = splitValuePath(draft, path);
  const name = rest.at(-1);
  const cib = rest.length === 1 ? withOptionName(draft, id, name ?? '') : draft;
  const object = findCrmObject(cib, id);
  if (object === undefined) return fail(`object ${id} does not exist.${suggestCrmObject(cib, id)}`);
  if (name === undefined) return fail('expected set ID.[OP.[INTERVAL.]]ATTRIBUTE VALUE');
  const changed =
    rest.length === 1 ? setOwnValue(object, name, value) : setOpValue(object, rest, value);
  if (changed === undefined) return fail(`${id} has no ${rest.join('.')}`);
  return ok(replaceXmlElement(cib, object, changed));
}

/** Of an object's own XML attributes, only `kind` and `symmetrical` of an order can be set. */
function setOwnValue(object: XmlElement, name: string, value: string): XmlElement | undefined {
  return object.name === 'rsc_order' && ['kind', 'symmetrical'].includes(name)
    ? withAttributes(object, { [name]: value })
    : setPairBelow(object, name, value);
}

/** Splits a path after the object's ID, which may itself contain dots. The longest existing ID wins. */
function splitValuePath(cib: XmlElement, path: string): readonly [string, readonly string[]] {
  const parts = path.split('.');
  const idOf = (length: number): string => parts.slice(0, length).join('.');
  let length = Math.max(1, parts.length - 1);
  while (length > 1 && findCrmObject(cib, idOf(length)) === undefined) length -= 1;
  return [idOf(length), parts.slice(length)];
}

/** Renames the option to `name` in the object `id`, or in its section if the object is itself a set. */
function withOptionName(cib: XmlElement, id: string, name: string): XmlElement {
  const object = findCrmObject(cib, id);
  if (object === undefined) return cib;
  const tags = ['cluster_property_set', 'meta_attributes', 'instance_attributes'];
  const owner = tags.includes(object.name)
    ? [...everyElement(cib)].find(({ children }) => children.includes(object))
    : object;
  if (owner === undefined) return cib;
  const unified = tags.reduce((next, tag) => unifyOptionName(next, tag, name), owner);
  return unified === owner ? cib : replaceXmlElement(cib, owner, unified);
}

function setPairBelow(object: XmlElement, name: string, value: string): XmlElement | undefined {
  const own = childElements(object, 'nvpair').find((each) => each.attributes['name'] === name);
  if (own !== undefined) return replaceChild(object, own, withAttributes(own, { value }));
  for (const block of childElements(object)) {
    if (!/^(instance_attributes|meta_attributes|utilization)$/.test(block.name)) continue;
    const changed = setPairBelow(block, name, value);
    if (changed !== undefined) return replaceChild(object, block, changed);
  }
  return undefined;
}

function setOpValue(
  object: XmlElement,
  path: readonly string[],
  value: string,
): XmlElement | undefined {
  const [opName = '', second = '', third] = path;
  const name = third ?? second;
  const interval = third === undefined ? undefined : second;
  const operations = firstChild(object, 'operations');
  if (operations === undefined) return undefined;
  const op = childElements(operations, 'op').find(
    ({ attributes }) =>
      attributes['name'] === opName &&
      (interval === undefined ||
        operationOptionValue('interval', attributes['interval']) ===
          operationOptionValue('interval', interval)),
  );
  if (op === undefined) return undefined;
  return replaceChild(
    object,
    operations,
    replaceChild(operations, op, withAttributes(op, { [name]: value })),
  );
}
