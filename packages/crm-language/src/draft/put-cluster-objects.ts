/** Merges nodes, properties, defaults and the fencing topology into the draft. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  childElements,
  firstChild,
  newXmlElement,
  optionNames,
  setNvPair,
  unifyOptionName,
  withAttributes,
  withChildren,
  type XmlElement,
  type XmlNode,
} from '@holdfast/cib';
import { assignIds } from '../syntax/assign-ids.ts';
import { shellNormalForm } from '../syntax/normal-form.ts';
import type { ShellTopologyLevel } from '../syntax/parsed.ts';
import {
  appendToCibSection,
  changeCibSection,
  cibSectionElements,
  replaceXmlElement,
} from './cib-objects.ts';
import { attributeSetId, freeDraftId, takeDraftIds } from './draft-ids.ts';

/** Adds a node, or merges the given settings into an existing node and keeps its other settings. */
export function putNode(cib: XmlElement, object: XmlElement): XmlElement {
  const { uname = '', id, ...rest } = object.attributes;
  const existing = cibSectionElements(cib, 'nodes').find(
    ({ attributes }) =>
      attributes['uname'] === uname || (id !== undefined && attributes['id'] === id),
  );
  if (existing === undefined) {
    const made = assignIds(withAttributes(object, { id: id ?? uname }), takeDraftIds(cib));
    return appendToCibSection(cib, 'nodes', made);
  }
  let next = withAttributes(existing, { uname, ...rest, ...(id === undefined ? {} : { id }) });
  next = addComments(next, object);
  for (const block of childElements(object)) {
    next = isPlainSet(block) ? mergeNodeSet(cib, next, block) : addBlock(next, block);
  }
  return replaceXmlElement(cib, existing, assignIds(next, takeDraftIds(cib)));
}

/** Returns true if the set contains only names and values, so that it can be merged into an existing set. */
function isPlainSet(set: XmlElement): boolean {
  return childElements(set).every(
    ({ name, attributes }) => name === 'nvpair' && attributes['value'] !== undefined,
  );
}

/** Merges the pairs into the node's sets that have no rule and, if the block has a score, the same score. */
function mergeNodeSet(cib: XmlElement, node: XmlElement, block: XmlElement): XmlElement {
  const { score } = block.attributes;
  const sets = childElements(node, block.name).filter(
    (set) =>
      firstChild(set, 'rule') === undefined &&
      (score === undefined || set.attributes['score'] === score),
  );
  if (sets.length === 0 && score !== undefined) return addBlock(node, block);
  const holder = withChildren(node, sets);
  const merged = childElements(setPairs(holder, block, attributeSetId(cib, holder, block.name)));
  const kept = node.children.map(
    (child) => merged[sets.findIndex((set) => set === child)] ?? child,
  );
  return withChildren(node, [...kept, ...merged.slice(sets.length)]);
}

function setPairs(owner: XmlElement, set: XmlElement, id: string): XmlElement {
  let next = owner;
  for (const { attributes } of childElements(set)) {
    const { name = '', value = '' } = attributes;
    next = setNvPair(next, set.name, id, { name, value });
  }
  return next;
}

/** Adds a set with a rule or references as a separate element, unless an identical one already exists. */
function addBlock(owner: XmlElement, block: XmlElement): XmlElement {
  const form = shellNormalForm(withAttributes(block, { id: '' }));
  const isThere = childElements(owner, block.name).some(
    (each) => shellNormalForm(withAttributes(each, { id: '' })) === form,
  );
  return isThere ? owner : withChildren(owner, [...owner.children, block]);
}

function addComments(owner: XmlElement, from: XmlElement): XmlElement {
  const known = owner.children.flatMap((child) => (child.kind === 'comment' ? [child.text] : []));
  const fresh = from.children.filter(
    (child) => child.kind === 'comment' && !known.includes(child.text),
  );
  return fresh.length === 0 ? owner : withChildren(owner, [...fresh, ...owner.children]);
}

/** Merges properties into the set with the same ID. A set with a rule is added separately. */
export function putPropertySet(
  draft: XmlElement,
  where: 'crm_config' | 'rsc_defaults' | 'op_defaults',
  set: XmlElement,
): XmlElement {
  const cib = withOptionNamesOf(draft, where, set);
  const { id = '', score } = set.attributes;
  const sets = cibSectionElements(cib, where);
  const existing = sets.find(({ attributes }) => attributes['id'] === id);
  if (existing === undefined || set.attributes['id-ref'] !== undefined)
    return appendToCibSection(cib, where, assignIds(set, takeDraftIds(cib)));
  if (!isPlainSet(set) || firstChild(existing, 'rule') !== undefined) {
    const holder = newXmlElement(where, {}, sets);
    if (addBlock(holder, set) === holder) return cib;
    const free = withAttributes(set, { id: freeDraftId(cib, id) });
    return appendToCibSection(cib, where, assignIds(free, takeDraftIds(cib)));
  }
  const holder = setPairs(newXmlElement('holder', {}, [existing]), set, id);
  const next = addComments(firstChild(holder, existing.name) ?? existing, set);
  return replaceXmlElement(
    cib,
    existing,
    score === undefined ? next : withAttributes(next, { score }),
  );
}

/** Renames the options throughout the section so that they use the same names as in `set`. */
function withOptionNamesOf(cib: XmlElement, where: string, set: XmlElement): XmlElement {
  const names = childElements(set, 'nvpair')
    .map(({ attributes }) => attributes['name'] ?? '')
    .filter((name) => optionNames(set.name, name).length > 1);
  if (names.length === 0) return cib;
  return changeCibSection(cib, where, (section) =>
    names.reduce((next, name) => unifyOptionName(next, set.name, name), section),
  );
}

/** Replaces the whole fencing topology, which is treated as a single object. */
export function putFencingTopology(
  cib: XmlElement,
  levels: readonly ShellTopologyLevel[],
  comments: readonly XmlNode[],
): Result<XmlElement, string> {
  const nodes = cibSectionElements(cib, 'nodes').map(({ attributes }) => attributes['uname'] ?? '');
  const targeted = levels.flatMap((level) =>
    level.target === undefined
      ? nodes.map((target) => ({ ...level, target: { target } }))
      : [{ ...level, target: level.target }],
  );
  if (levels.length > 0 && targeted.length === 0) {
    return fail(
      'fencing_topology: no nodes are configured yet; specify the targets (haone: device …)',
    );
  }
  const empty = changeCibSection(cib, 'fencing-topology', (found) => withChildren(found, []));
  const elements = targeted.map(({ target, index, devices }) =>
    newXmlElement('fencing-level', { ...target, index: String(index), devices }),
  );
  const made = assignIds(newXmlElement('fencing-topology', {}, elements), takeDraftIds(empty));
  return ok(
    changeCibSection(empty, 'fencing-topology', (found) =>
      withChildren(found, [...comments, ...made.children]),
    ),
  );
}
