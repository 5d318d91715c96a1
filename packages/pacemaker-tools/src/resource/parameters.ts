/** Shows, sets and deletes a resource's parameters, meta-attributes and utilization attributes. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  childElements,
  newXmlElement,
  optionNames,
  setNvPair,
  unifyOptionName,
  type XmlElement,
} from '@holdfast/cib';
import { currentNode, instanceParameters } from '@holdfast/status';
import type { ToolCall, ToolResult, ToolSteps } from '../call.ts';
import { changeToolCib } from '../cib/change-cib.ts';
import { CRM_EXIT } from '../exit-codes.ts';
import {
  addCrmAttributePair,
  changeCrmAttributePairs,
  findCrmAttributePairs,
} from '../attributes/nv-places.ts';
import { xmlResult, xmlTextElement } from '../pacemaker-result.ts';
import { toolFailure, toolSuccess } from '../tool.ts';
import { colocatedDependents } from './dependents.ts';
import { readCrmResourceInstances } from './read.ts';
import {
  findCrmResourcePath,
  crmResourceNotFound,
  type CrmResourceCall,
  type CrmResourceOptions,
  type CrmResourceVerb,
  isXmlWanted,
} from './verb.ts';

function setTagOf(options: CrmResourceOptions): string {
  const last = options.last('meta', 'utilization');
  if (last === 'meta') return 'meta_attributes';
  return last === 'utilization' ? 'utilization' : 'instance_attributes';
}

/**
 * Prints the effective value for `--node`, or for the node on which the resource is running. A missing value is reported on standard
 * error, and standard output stays empty.
 */
export const crmResourceGetParameter: CrmResourceVerb = function* (resourceCall, wanted = '') {
  const found = yield* readCrmResourceInstances(resourceCall);
  if (!found.ok) return found.fault;
  const { cluster, instances, name } = found.value;
  const [resource] = instances;
  const tag = setTagOf(resourceCall.options);
  const named = resourceCall.options.text('node');
  const node = named === undefined ? undefined : cluster.nodeByName.get(named.toLowerCase());
  if (named !== undefined && node === undefined)
    return crmResourceNotFound(resourceCall.call, 'Node', named);
  const value =
    resource === undefined
      ? undefined
      : tag === 'meta_attributes'
        ? optionValue(resource.meta, tag, wanted)
        : tag === 'utilization'
          ? resource.utilization.get(wanted)
          : optionValue(
              instanceParameters(cluster, resource, node ?? currentNode(resource)),
              tag,
              wanted,
            );
  if (value === undefined)
    return { ...toolSuccess(''), stderr: `Attribute '${wanted}' not found for '${name}'\n` };
  if (!isXmlWanted(resourceCall)) return toolSuccess(`${value}\n`);
  const item = xmlTextElement('item', String(value), { name: wanted });
  const list = newXmlElement('list', { name: 'attributes', count: '1' }, [item]);
  return xmlResult(resourceCall.call, [list]);
};

function optionValue(
  values: ReadonlyMap<string, string>,
  tag: string,
  name: string,
): string | undefined {
  return optionNames(tag, name)
    .map((each) => values.get(each))
    .find((value) => value !== undefined);
}

export const crmResourceSetParameter: CrmResourceVerb = function* (resourceCall, pair = '') {
  const { call, options } = resourceCall;
  const value = options.text('value');
  if (value === undefined)
    return toolFailure(call, CRM_EXIT.usage, 'You need to supply a value with the -v option');
  return yield* changeOne(resourceCall, { name: pair, value });
};

export const crmResourceDeleteParameter: CrmResourceVerb = function* (resourceCall, pair = '') {
  return yield* changeOne(resourceCall, { name: pair, value: null });
};

type Pair = { readonly name: string; readonly value: string | null };

function* changeOne({ call, options }: CrmResourceCall, pair: Pair): ToolSteps<ToolResult> {
  const id = options.text('resource');
  if (id === undefined)
    return toolFailure(call, CRM_EXIT.usage, 'Must supply a resource id with -r');
  const tag = setTagOf(options);
  const isForAll = tag === 'meta_attributes' && !options.has('force');
  const place = { id, tag, isForAll, setId: options.text('setName'), pairId: options.text('pair') };
  // As in Pacemaker, only the setting of a meta-attribute follows colocations.
  const isRecursive = options.has('recursive') && tag === 'meta_attributes' && pair.value !== null;
  const changed = yield* changeCrmResourcePair(call, { ...place, isRecursive }, pair);
  return changed.ok ? toolSuccess(changed.value) : changed.fault;
}

/** Selects a resource's name-value pairs: all of one kind, or only those with the given set ID or pair ID. */
type PairChoice = {
  readonly tag: string;
  readonly setId?: string | undefined;
  readonly pairId?: string | undefined;
};

type PairPlace = PairChoice & {
  readonly id: string;
  /** If true and the resource is cloned, the clone is changed instead. */
  readonly isForAll: boolean;
  /** If true, the resources that are colocated with this one are changed too. */
  readonly isRecursive?: boolean;
};

/** Sets a pair, or deletes it if the value is null. Returns the message to print. */
export function* changeCrmResourcePair(
  call: ToolCall,
  { isRecursive = false, ...place }: PairPlace,
  pair: Pair,
): ToolSteps<Result<string, ToolResult>> {
  return yield* changeToolCib(call, (root, { cib }) => {
    const first = withPair(root, place, pair);
    if (first === undefined) return fail(crmResourceNotFound(call, 'Resource', place.id));
    let [tree, told] = first;
    for (const id of isRecursive ? colocatedDependents(cib.configuration, place.id) : []) {
      // The IDs of a set and of a pair belong to the named resource.
      const next = withPair(tree, { id, tag: place.tag, isForAll: place.isForAll }, pair);
      if (next !== undefined) [tree, told] = [next[0], told + next[1]];
    }
    return ok([tree, told] as const);
  });
}

/** Returns the changed CIB and the message to print, or undefined if the resource does not exist. */
function withPair(
  root: XmlElement,
  { id, isForAll, ...choice }: Omit<PairPlace, 'isRecursive'>,
  pair: Pair,
): readonly [XmlElement, string] | undefined {
  const found = findCrmResourcePath(root, id);
  if (found === undefined) return undefined;
  const target = isForAll ? withinClone(found) : found;
  const stored = target.at(-1) ?? root;
  const before = unifyOptionName(stored, choice.tag, pair.name);
  const resource = before.attributes['id'] ?? id;
  const after = setPair(before, choice, pair);
  const parent = `'${id}' is an instance of '${resource}', so '${pair.name}' is changed on the clone\n`;
  const told = `${target === found ? '' : parent}${changeText(before, after, { choice, pair })}`;
  return [replaceElement(root, stored, after), told];
}

/** Sets or deletes a pair. If no pair matches the given IDs, one is created with those IDs. */
function setPair(resource: XmlElement, { tag, setId, pairId }: PairChoice, pair: Pair): XmlElement {
  const usualId = `${resource.attributes['id'] ?? ''}-${tag}`;
  if (setId === undefined && pairId === undefined) return setNvPair(resource, tag, usualId, pair);
  const { name, value } = pair;
  const place = {
    path: [],
    setTag: tag,
    setId: setId ?? usualId,
    isSetGiven: setId !== undefined,
  };
  const pairs = findCrmAttributePairs(
    resource,
    place,
    (each) => each.name === name && (pairId === undefined || each.id === pairId),
  );
  if (pairs.length > 0) return changeCrmAttributePairs(resource, pairs, value);
  return value === null
    ? resource
    : addCrmAttributePair(resource, place, { id: pairId, name, value });
}

/** Returns a meta-attribute as configured on the resource, ignoring defaults, or null if it is not set. */
export function crmResourceMetaValue(root: XmlElement, id: string, name: string): string | null {
  const resource = withinClone(findCrmResourcePath(root, id) ?? []).at(-1);
  const pair =
    resource === undefined ? undefined : findPair(resource, { tag: 'meta_attributes' }, name);
  return pair?.value ?? null;
}

/** Returns the path to the enclosing clone if the resource is cloned, otherwise the path unchanged. */
function withinClone(path: readonly XmlElement[]): readonly XmlElement[] {
  const parent = path.at(-2);
  return parent !== undefined && /^(clone|master)$/.test(parent.name) ? path.slice(0, -1) : path;
}

function changeText(
  before: XmlElement,
  after: XmlElement,
  { choice, pair: { name, value } }: { readonly choice: PairChoice; readonly pair: Pair },
): string {
  const old = findPair(before, choice, name);
  const found = value === null ? old : findPair(after, choice, name);
  if (found === undefined) return '';
  const id = `'${before.attributes['id'] ?? ''}' option: id=${found.id}`;
  if (value === null) return `Deleted ${id} name=${name}\n`;
  const set = old === undefined ? ` set=${found.set}` : '';
  return `Set ${id}${set} name=${name} value=${value}\n`;
}

function findPair(
  resource: XmlElement,
  { tag, setId, pairId }: PairChoice,
  name: string,
): Readonly<Record<'id' | 'set' | 'value', string>> | undefined {
  for (const set of childElements(resource, tag)) {
    const { id: inSet = '' } = set.attributes;
    if (setId !== undefined && setId !== inSet) continue;
    const found = childElements(set, 'nvpair').find(
      ({ attributes }) =>
        attributes['name'] === name && (pairId === undefined || attributes['id'] === pairId),
    );
    if (found === undefined) continue;
    const { id = '', value = '' } = found.attributes;
    return { id, value, set: inSet };
  }
  return undefined;
}

/** Replaces one element in a tree. Unchanged subtrees keep their object identity. */
function replaceElement(tree: XmlElement, old: XmlElement, next: XmlElement): XmlElement {
  if (tree === old) return next;
  const children = tree.children.map((child) =>
    child.kind === 'element' ? replaceElement(child, old, next) : child,
  );
  const isSame = children.every((child, at) => child === tree.children[at]);
  return isSame ? tree : { ...tree, children };
}
