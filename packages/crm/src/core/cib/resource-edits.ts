/** Small edits to a single resource: meta-attributes, parameters, and the constraints that `move` creates. */
import { fail, nearestWord, ok, type Result } from '@holdfast/base';
import {
  childElements,
  dropNvPair,
  everyElement,
  inheritMetaAttribute,
  type ManualMoveTarget,
  manualMoveConstraint,
  manualMoveKind,
  readManualMove,
  removeCibConstraints,
  sameXml,
  setNvPair,
  type SettingOwner,
  settingOwnerComment,
  withChildren,
  type XmlElement,
  newXmlElement,
} from '@holdfast/cib';
import {
  attributeSetId,
  changeCibSection,
  cibSectionElements,
  everyResourceElement,
  findCrmObject,
  findResourceElement,
  parentResource,
  replaceXmlElement,
  stripCrmComments,
} from '@holdfast/crm-language';

export type ShellCibEdit = Result<XmlElement, string>;

export function requireResource(cib: XmlElement, id: string): Result<XmlElement, string> {
  const found = findResourceElement(cib, id);
  if (found !== undefined) return ok(found);
  const near = nearestWord(
    id,
    everyResourceElement(cib).map(({ attributes }) => attributes['id'] ?? ''),
  );
  const hint =
    near === undefined ? 'Run crm resource status to list the resources.' : `Did you mean ${near}?`;
  return fail(`there is no resource ${id}. ${hint}`);
}

/** Returns the resource, or its clone if it is cloned, because a setting on one instance applies to all of them. */
function target(cib: XmlElement, id: string): Result<XmlElement, string> {
  const found = requireResource(cib, id);
  if (!found.ok) return found;
  const parent = parentResource(cib, id);
  return ok(parent !== undefined && /^(clone|master)$/.test(parent.name) ? parent : found.value);
}

/**
 * Sets a meta-attribute, or removes it if the value is null. If `managesChildren` is set, conflicting settings on the
 * members are removed.
 */
export function setMeta(
  cib: XmlElement,
  id: string,
  what: { readonly name: string; readonly value: string | null; readonly managesChildren: boolean },
): ShellCibEdit {
  const found = target(cib, id);
  if (!found.ok) return found;
  const { name, value, managesChildren } = what;
  const rival = Object.hasOwn(RIVALS, name) ? RIVALS[name] : undefined;
  let next = name === 'target-role' ? dropRestart(found.value) : found.value;
  if (rival !== undefined && value !== null) next = dropNvPair(next, 'meta_attributes', rival);
  const setId = attributeSetId(cib, next, 'meta_attributes');
  next = setNvPair(next, 'meta_attributes', setId, { name, value });
  if (managesChildren) {
    next = inheritMetaAttribute(cib, next, { name, value });
    if (rival !== undefined) next = inheritMetaAttribute(cib, next, { name: rival, value: null });
  }
  return ok(replaceXmlElement(cib, found.value, next));
}

/**
 * Returns the ID of the temporary attribute set that `restart` adds. The set remains if the shell is killed during
 * the restart.
 */
export function restartSetId({ attributes: { id = '' } }: XmlElement): string {
  return `${id}-restart`;
}

export function dropRestart(resource: XmlElement): XmlElement {
  const id = restartSetId(resource);
  const rest = resource.children.filter(
    (child) => child.kind !== 'element' || child.attributes['id'] !== id,
  );
  return rest.length === resource.children.length ? resource : withChildren(resource, rest);
}

/** Pairs of options with nearly the same meaning. Setting one removes the other. */
const RIVALS: Readonly<Record<string, string>> = {
  maintenance: 'is-managed',
  'is-managed': 'maintenance',
};

/** Sets or deletes one value on this resource itself, for `param`, `meta` and `utilization`. */
export function setResourcePair(
  cib: XmlElement,
  id: string,
  tag: string,
  pair: { readonly name: string; readonly value: string | null },
): ShellCibEdit {
  const found = requireResource(cib, id);
  if (!found.ok) return found;
  const setId = attributeSetId(cib, found.value, tag);
  return ok(replaceXmlElement(cib, found.value, setNvPair(found.value, tag, setId, pair)));
}

/** Returns the ID that constraints should refer to. For a cloned resource, this is the ID of the clone. */
export function movableResourceId(cib: XmlElement, id: string): string {
  const found = target(cib, id);
  return found.ok ? (found.value.attributes['id'] ?? id) : id;
}

/** Makes the resource prefer `node`, replacing any earlier move and any ban on that node. */
export function preferNode(cib: XmlElement, id: string, where: ManualMoveTarget): ShellCibEdit {
  const found = requireResource(cib, id);
  if (!found.ok) return found;
  const constraint = `cli-prefer-${id}`;
  return ok(
    replaceConstraints(
      cib,
      [constraint, `cli-ban-${id}-on-${where.node}`],
      manualMoveConstraint({
        constraint,
        rule: `cli-prefer-rule-${id}`,
        resource: id,
        score: 'INFINITY',
        ...where,
      }),
    ),
  );
}

export function banNode(cib: XmlElement, id: string, where: ManualMoveTarget): ShellCibEdit {
  const found = requireResource(cib, id);
  if (!found.ok) return found;
  const constraint = `cli-ban-${id}-on-${where.node}`;
  return ok(
    replaceConstraints(
      cib,
      [constraint, `cli-prefer-${id}`],
      manualMoveConstraint({
        constraint,
        rule: `${constraint}-rule`,
        resource: id,
        score: '-INFINITY',
        ...where,
      }),
    ),
  );
}

/**
 * Replaces the constraints `ids` with `next`. An identical existing constraint is kept, with its original timestamp.
 */
function replaceConstraints(cib: XmlElement, ids: readonly string[], next: XmlElement): XmlElement {
  const old = cibSectionElements(cib, 'constraints').filter(({ attributes }) =>
    ids.includes(attributes['id'] ?? ''),
  );
  const [only] = old;
  const isSaid = only !== undefined && old.length === 1 && isSameMove(only, next);
  if (isSaid) return cib;
  return changeCibSection(removeCibConstraints(cib, ids), 'constraints', (found) =>
    withChildren(found, [...found.children, next]),
  );
}

function isSameMove(one: XmlElement, other: XmlElement): boolean {
  const isEnding = (move: XmlElement): boolean => readManualMove(move)?.isUntilDone === true;
  return (
    isEnding(one) === isEnding(other) && sameXml(stripCrmComments(one), stripCrmComments(other))
  );
}

/** Removes every `move` and `ban` constraint of this resource, or only those for `node` if it is given. */
export function clearMoves(cib: XmlElement, id: string, node: string | undefined): ShellCibEdit {
  const found = requireResource(cib, id);
  if (!found.ok) return found;
  const ids = cibSectionElements(cib, 'constraints')
    .filter(({ attributes }) => attributes['rsc'] === id)
    .map(({ attributes }) => attributes['id'] ?? '')
    .filter((each) => manualMoveKind(each, id) !== undefined)
    .filter(
      (each) =>
        node === undefined || each.endsWith(`-on-${node}`) || isPreferenceFor(cib, each, node),
    );
  return ok(removeCibConstraints(cib, ids));
}

/** Returns true if the constraint refers to the node. A move with a lifetime names the node in its rule. */
function isPreferenceFor(cib: XmlElement, id: string, node: string): boolean {
  const constraint = findCrmObject(cib, id);
  if (constraint === undefined) return false;
  return [...everyElement(constraint)].some(
    ({ attributes }) =>
      attributes['node'] === node ||
      (attributes['attribute'] === '#uname' && attributes['value'] === node),
  );
}

export function primitivesIn(resource: XmlElement): readonly XmlElement[] {
  if (resource.name === 'primitive') return [resource];
  return ['primitive', 'group']
    .flatMap((name) => childElements(resource, name))
    .flatMap(primitivesIn);
}

export type OverrideTerm = { readonly end: Date; readonly owner: SettingOwner | undefined };

/**
 * Applies `meta`, which by default stops the resource, for the given term. If `until` is undefined, removes the rule
 * so that the resource's own settings apply again.
 */
export function overrideUntil(
  cib: XmlElement,
  id: string,
  until: OverrideTerm | undefined,
  meta: Readonly<Record<string, string>> = { 'target-role': 'Stopped' },
): Result<XmlElement, string> {
  const found = requireResource(cib, movableResourceId(cib, id));
  if (!found.ok) return found;
  const resource = found.value;
  const bare = dropRestart(resource);
  const next =
    until === undefined
      ? bare
      : withChildren(bare, [temporarySet(restartSetId(resource), until, meta), ...bare.children]);
  return ok(replaceXmlElement(cib, resource, next));
}

/** Returns a meta-attribute set that overrides all other settings until the given time. */
function temporarySet(
  set: string,
  until: OverrideTerm,
  meta: Readonly<Record<string, string>>,
): XmlElement {
  const end = until.end.toISOString().replace(/\.\d+/, '');
  const rule = newXmlElement('rule', { id: `${set}-rule`, score: '0', 'boolean-op': 'and' }, [
    newXmlElement('date_expression', { id: `${set}-until`, operation: 'lt', end }),
  ]);
  const pairs = Object.entries(meta).map(([name, value]) =>
    newXmlElement('nvpair', { id: `${set}-${name}`, name, value }),
  );
  const attributes = { id: set, score: 'INFINITY' };
  const owner = until.owner === undefined ? [] : [settingOwnerComment(until.owner)];
  return newXmlElement('meta_attributes', attributes, [rule, ...owner, ...pairs]);
}
