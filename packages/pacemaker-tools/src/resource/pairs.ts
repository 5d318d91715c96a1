/** Changes a name-value pair of a resource, and of the members that would otherwise keep their own value. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  childElements,
  everyElement,
  expandCibIncrement,
  firstChild,
  inheritMetaAttribute,
  sameXml,
  setNvPair,
  unifyOptionName,
  withChildren,
  type XmlElement,
  type XmlNode,
} from '@holdfast/cib';
import {
  addCrmAttributePair,
  changeCrmAttributePairs,
  type CrmAttributePair,
  type CrmAttributePlace,
  findCrmAttributePairs,
} from '../attributes/nv-places.ts';
import type { ToolCall, ToolResult, ToolSteps } from '../call.ts';
import { changeToolCib } from '../cib/change-cib.ts';
import { CRM_EXIT } from '../exit-codes.ts';
import { toolFailure } from '../tool.ts';
import { colocatedDependents } from './dependents.ts';
import { crmResourceNotFound, findCrmResourcePath } from './verb.ts';

const META = 'meta_attributes';
const ROLE = 'target-role';

export type Pair = { readonly name: string; readonly value: string | null };

/** Selects a resource's name-value pairs: all of one kind, or only those with the given set ID or pair ID. */
type PairChoice = {
  readonly tag: string;
  readonly setId?: string | undefined;
  readonly pairId?: string | undefined;
};

type PairPlace = PairChoice & {
  readonly id: string;
  /** If true, a meta-attribute also applies to the members, and a new one for a cloned resource goes to its clone. */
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
    const dependents = isRecursive ? colocatedDependents(cib.configuration, place.id) : [];
    // The IDs of a set and of a pair belong to the named resource.
    const others = dependents
      .filter((id) => findCrmResourcePath(root, id) !== undefined)
      .map((id) => ({ id, tag: place.tag, isForAll: place.isForAll }));
    return withPairs(
      call,
      root,
      [place, ...others].map((each) => [each, pair] as const),
    );
  });
}

/** Returns the edits that set the target roles of a resource and its members to their present values. */
export function targetRoleEdits(root: XmlElement, id: string): readonly Edit[] {
  const resource = withinClone(findCrmResourcePath(root, id) ?? []).at(-1);
  if (resource === undefined) return [];
  return [...everyElement(resource)].flatMap((each): readonly Edit[] => {
    const place = { id: idOf(each), tag: META, isForAll: false };
    const pairs = each === resource || isMember(each) ? findPairs(each, place, ROLE) : [];
    if (pairs.length === 0 && each === resource) return [[place, { name: ROLE, value: null }]];
    return pairs.map(({ id: pairId, value }) => [
      { ...place, pairId },
      { name: ROLE, value },
    ]);
  });
}

type Edit = readonly [PairPlace, Pair];
/** The changed CIB and the message to print. */
type Edited = Result<readonly [XmlElement, string], ToolResult>;

export function withPairs(call: ToolCall, root: XmlElement, edits: readonly Edit[]): Edited {
  let [tree, text] = [root, ''];
  for (const edit of edits) {
    const next = withPair(call, tree, edit);
    if (!next.ok) return next;
    [tree, text] = [next.value[0], text + next.value[1]];
  }
  return ok([tree, text]);
}

function withPair(call: ToolCall, root: XmlElement, [place, pair]: Edit): Edited {
  const { id, tag, isForAll } = place;
  const found = findCrmResourcePath(root, id);
  if (found === undefined) return fail(crmResourceNotFound(call, 'Resource', id));
  const named = found.at(-1) ?? root;
  const fault = checkEdit(call, found, [place, pair]);
  if (fault !== undefined) return fail(fault);
  const isInherited = isForAll && tag === META;
  const isForClone = isInherited && findPairs(named, place, pair.name).length === 0;
  const stored = (isForClone ? withinClone(found) : found).at(-1) ?? root;
  const before = unifyOptionName(stored, tag, pair.name);
  const after = setPair(call, before, place, pair);
  const parent = `'${id}' is an instance of '${idOf(before)}', so '${pair.name}' is changed on the clone\n`;
  const text = `${stored === named ? '' : parent}${changeText(before, after, { choice: place, pair })}`;
  const whole = isInherited ? withMembers(call, root, after, [place, pair]) : after;
  return ok([sameXml(stored, whole) ? root : replaceElement(root, stored, whole), text]);
}

/** Returns an error if the pair would have no effect, and warns if `--meta` seems to be missing. */
function checkEdit(
  call: ToolCall,
  path: readonly XmlElement[],
  [{ id, tag, isForAll }, { name, value }]: Edit,
): ToolResult | undefined {
  if (value === null) return undefined;
  if (tag === 'utilization' && path.at(-1)?.name !== 'primitive')
    return toolFailure(
      call,
      CRM_EXIT.configuration,
      `${id} cannot have a utilization: specify one of its primitives`,
    );
  const isMeta = path.some((each) => findPairs(each, { tag: META }, name).length > 0);
  if (isForAll && tag === 'instance_attributes' && isMeta)
    call.warn?.(`${name} is also a meta-attribute of ${id}; to change that, add --meta`);
  return undefined;
}

/** Members inherit a plain value. If the change is relative, conditional or limited to IDs, their own pairs are updated. */
function withMembers(
  call: ToolCall,
  root: XmlElement,
  resource: XmlElement,
  [choice, pair]: Edit,
): XmlElement {
  const { name, value } = pair;
  const isPlain = value === null || unconditionalPairs(resource, choice, name)[0]?.value === value;
  if (isPlain && !isSelective(choice)) return inheritMetaAttribute(root, resource, pair);
  const update = (node: XmlNode): XmlNode => {
    if (node.kind !== 'element' || !isMember(node)) return node;
    const changed =
      findPairs(node, choice, name).length > 0 ? setPair(call, node, choice, pair) : node;
    return withChildren(changed, changed.children.map(update));
  };
  return withChildren(resource, resource.children.map(update));
}

function unconditionalPairs(
  resource: XmlElement,
  choice: PairChoice,
  name: string,
): readonly CrmAttributePair[] {
  const sets = childElements(resource, choice.tag).filter(
    (set) => firstChild(set, 'rule') === undefined,
  );
  return findPairs(resource, choice, name).filter(({ setId }) => sets.map(idOf).includes(setId));
}

/** Sets or deletes a pair. If no pair matches the given IDs, one is created with those IDs. */
function setPair(
  call: ToolCall,
  resource: XmlElement,
  choice: PairChoice,
  { name, value }: Pair,
): XmlElement {
  const place = placeOf(resource, choice);
  const all = findPairs(resource, choice, name);
  if (all.length <= 1 && !isSelective(choice)) {
    const expanded = value === null ? null : expandCibIncrement('value', value, all[0]?.value);
    return setNvPair(resource, choice.tag, place.setId, { name, value: expanded });
  }
  if (all.length === 0)
    return value === null
      ? resource
      : addCrmAttributePair(resource, place, { id: choice.pairId, name, value });
  const plain = unconditionalPairs(resource, choice, name);
  const pairs = plain.length > 0 ? plain : all.slice(0, 1);
  if (all.length > 1)
    call.warn?.(
      `${idOf(resource)} has ${name} in several sets; changing ${pairs.map(({ id }) => id).join(', ')} (choose one with --nvpair)`,
    );
  return changeCrmAttributePairs(resource, pairs, value);
}

const idOf = ({ attributes: { id = '' } }: XmlElement): string => id;
const isMember = ({ name }: XmlElement): boolean => name === 'primitive' || name === 'group';
const isSelective = ({ setId, pairId }: PairChoice): boolean => (setId ?? pairId) !== undefined;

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
  const old = findPairs(before, choice, name)[0];
  const found = value === null ? old : findPairs(after, choice, name)[0];
  if (found === undefined) return '';
  const id = `'${before.attributes['id'] ?? ''}' option: id=${found.id}`;
  if (value === null) return `Deleted ${id} name=${name}\n`;
  const set = old === undefined ? ` set=${found.setId}` : '';
  return `Set ${id}${set} name=${name} value=${found.value}\n`;
}

function placeOf(resource: XmlElement, { tag, setId }: PairChoice): CrmAttributePlace {
  const isSetGiven = setId !== undefined;
  return { path: [], setTag: tag, setId: setId ?? `${idOf(resource)}-${tag}`, isSetGiven };
}

function findPairs(
  resource: XmlElement,
  choice: PairChoice,
  name: string,
): readonly CrmAttributePair[] {
  const named = findCrmAttributePairs(
    resource,
    placeOf(resource, choice),
    (each) => each.name === name,
  );
  return named.filter(({ id }) => id === (choice.pairId ?? id));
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
