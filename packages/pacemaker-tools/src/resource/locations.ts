/** `--move`, `--ban` and `--clear`, which create and remove the `cli-*` location constraints (C5.8.3). */
import { fail, ok, type Result } from '@holdfast/base';
import {
  changeChild,
  childElements,
  newXmlElement,
  withChildren,
  type XmlElement,
  parseRuleDate,
} from '@holdfast/cib';
import { everyResourcePart, primitivesOf, topAncestorOf } from '@holdfast/status';
import type { ToolCall, ToolResult, ToolSteps } from '../call.ts';
import { changeToolCib } from '../cib/change-cib.ts';
import { CRM_EXIT } from '../exit-codes.ts';
import { toolFailure, toolSuccess } from '../tool.ts';
import {
  type CrmResourceChoice,
  type CrmResourceCluster,
  readCrmResourceChoice,
  readCrmResourceInstances,
  type CrmResourceInstances,
} from './read.ts';
import {
  crmResourceNotFound,
  crmResourceFailure,
  type CrmResourceCall,
  type CrmResourceOptions,
  type CrmResourceVerb,
} from './verb.ts';
import { banElement, expiry, preferElement, type Wish } from './move-constraints.ts';

export const crmResourceMove: CrmResourceVerb = function* (resourceCall) {
  const { call } = resourceCall;
  const found = yield* readMovable(resourceCall);
  if (!found.ok) return found.fault;
  if (!resourceCall.options.has('node'))
    return yield* banFrom(call, resourceCall.options, found.value);
  const options = optionsFor(resourceCall, found.value);
  const node = namedNode(call, options, found.value);
  if (!node.ok) return node.fault;
  const current = placesOf(found.value, options);
  if (current.includes(node.value) && !options.has('force'))
    return crmResourceFailure(
      call,
      CRM_EXIT.exists,
      `${found.value.name} is already running on ${node.value}`,
    );
  const until = expiry(call, options);
  if (!until.ok) return until.fault;
  const wish = wishOf(options, found.value.name, node.value, until.value);
  const [from] = current;
  const isBanned = options.has('force') && current.length === 1 && from !== node.value;
  const changed = yield* changeConstraints(call, (constraints) => {
    const ban = isBanned && from !== undefined ? [banElement({ ...wish, node: from })] : [];
    const added = [preferElement(wish), ...ban];
    const replaced = [...added, banElement(wish)].map(({ attributes }) => attributes['id']);
    return [
      ...constraints.filter(({ attributes }) => !replaced.includes(attributes['id'])),
      ...added,
    ];
  });
  if (changed !== undefined) return changed;
  const warning = isBanned && from !== undefined ? banText({ ...wish, node: from }, options) : '';
  return toolSuccess(`${untilText(wish, options)}${warning}`);
};

export const crmResourceBan: CrmResourceVerb = function* (resourceCall) {
  const found = yield* readMovable(resourceCall);
  if (!found.ok) return found.fault;
  return yield* banFrom(resourceCall.call, resourceCall.options, found.value);
};

function* readMovable(
  resourceCall: CrmResourceCall,
): ToolSteps<Result<CrmResourceInstances, ToolResult>> {
  const found = yield* readCrmResourceInstances(resourceCall);
  if (!found.ok || !/:\d+$/.test(found.value.name)) return found;
  const text = `${found.value.name} is an instance of a clone: specify the clone, and the node with --node`;
  return fail(crmResourceFailure(resourceCall.call, CRM_EXIT.invalidParameter, text));
}

/** Returns the options without `--promoted` if the resource has no such role. */
function optionsFor(
  { call, options }: CrmResourceCall,
  { name, instances }: CrmResourceChoice,
): CrmResourceOptions {
  if (name === undefined || !options.has('promoted') || options.has('expired')) return options;
  if (everyResourcePart(instances.map(topAncestorOf)).some(({ isPromotable }) => isPromotable))
    return options;
  call.warn?.(`ignoring --promoted, because ${name} is not promotable`);
  return { ...options, has: (option) => option !== 'promoted' && options.has(option) };
}

function* banFrom(
  call: ToolCall,
  options: CrmResourceOptions,
  found: CrmResourceInstances,
): ToolSteps<ToolResult> {
  const node = options.has('node')
    ? namedNode(call, options, found)
    : onlyPlace(call, options, found);
  if (!node.ok) return node.fault;
  const until = expiry(call, options);
  if (!until.ok) return until.fault;
  const wish = wishOf(options, found.name, node.value, until.value);
  const element = banElement(wish);
  const changed = yield* changeConstraints(call, (constraints) => [
    ...constraints.filter(({ attributes }) => attributes['id'] !== element.attributes['id']),
    element,
  ]);
  return changed ?? toolSuccess(`${untilText(wish, options)}${banText(wish, options)}`);
}

export const crmResourceClear: CrmResourceVerb = function* (resourceCall) {
  const { call, options } = resourceCall;
  const found =
    options.has('expired') && !options.has('resource')
      ? yield* readCrmResourceChoice(resourceCall)
      : yield* readMovable(resourceCall);
  if (!found.ok) return found.fault;
  const { name } = found.value;
  const node = options.has('node') ? namedNode(call, options, found.value) : ok(undefined);
  if (!node.ok) return node.fault;
  const { timeZone } = found.value.cluster.cib.configuration;
  const selection = optionsFor(resourceCall, found.value);
  const isMeant = (constraint: XmlElement): boolean =>
    isWish(constraint, name ?? constraint.attributes['rsc'] ?? '', node.value, selection) &&
    (!options.has('expired') ||
      isExpired(constraint, call.nowMs + (call.dcAheadMs ?? 0), timeZone));
  let removed: readonly string[] = [];
  const changed = yield* changeConstraints(call, (constraints) => {
    removed = constraints.filter(isMeant).map(({ attributes }) => attributes['id'] ?? '');
    return constraints.filter((constraint) => !isMeant(constraint));
  });
  return (
    changed ??
    toolSuccess(
      [...removed]
        .sort()
        .map((id) => `Removing constraint: ${id}\n`)
        .join(''),
    )
  );
};

function isWish(
  constraint: XmlElement,
  resource: string,
  node: string | undefined,
  options: CrmResourceOptions,
): boolean {
  const { id = '', role } = constraint.attributes;
  if (constraint.name !== 'rsc_location') return false;
  if (options.has('promoted') && role !== 'Promoted' && role !== 'Master') return false;
  if (id === `cli-prefer-${resource}`)
    return node === undefined || options.has('force') || wishedNode(constraint) === node;
  const banned = `cli-ban-${resource}-on-`;
  return node === undefined ? id.startsWith(banned) : id === `${banned}${node}`;
}

function wishedNode(constraint: XmlElement): string | undefined {
  const expressions = childElements(constraint, 'rule').flatMap((rule) =>
    childElements(rule, 'expression'),
  );
  const named = expressions.find(({ attributes }) => attributes['attribute'] === '#uname');
  return constraint.attributes['node'] ?? named?.attributes['value'];
}

function isExpired(constraint: XmlElement, nowMs: number, timeZone?: string): boolean {
  const dates = childElements(constraint, 'rule').flatMap((rule) =>
    childElements(rule, 'date_expression'),
  );
  return dates.some(
    ({ attributes: { end = '' } }) => (parseRuleDate(end, timeZone) ?? Infinity) * 1000 < nowMs,
  );
}

/**
 * Adds or removes the ban that stops one instance of a clone during a restart. It has its own ID, so that removing it
 * leaves the administrator's bans alone.
 */
export function* setRestartBan(
  call: ToolCall,
  { resource, node }: Pick<Wish, 'resource' | 'node'>,
  isBanned: boolean,
): ToolSteps<ToolResult | undefined> {
  const id = `cli-ban-${resource}-on-${node}-for-restart`;
  const ban = newXmlElement('rsc_location', { id, rsc: resource, node, score: '-INFINITY' });
  return yield* changeConstraints(call, (constraints) => [
    ...constraints.filter(({ attributes }) => attributes['id'] !== id),
    ...(isBanned ? [ban] : []),
  ]);
}

/** Changes the constraints section. Returns the failure result if the change was rejected, otherwise undefined. */
function* changeConstraints(
  call: ToolCall,
  change: (constraints: readonly XmlElement[]) => readonly XmlElement[],
): ToolSteps<ToolResult | undefined> {
  const changed = yield* changeToolCib(call, (root) => {
    const next = changeChild(root, 'configuration', (configuration) =>
      changeChild(configuration, 'constraints', (constraints) => {
        const before = childElements(constraints);
        const after = change(before);
        const isSame =
          after.length === before.length && after.every((each, at) => each === before[at]);
        return isSame ? constraints : withChildren(constraints, after);
      }),
    );
    return ok([next, undefined] as const);
  });
  return changed.ok ? undefined : changed.fault;
}

function namedNode(
  call: ToolCall,
  options: CrmResourceOptions,
  { cluster }: CrmResourceCluster,
): Result<string, ToolResult> {
  const name = options.text('node') ?? '';
  const node = cluster.nodeByName.get(name.toLowerCase());
  return node === undefined ? fail(crmResourceNotFound(call, 'Node', name)) : ok(node.name);
}

/** Returns the nodes on which the resource is running. If it has promoted instances, returns only their nodes. */
function placesOf(
  { instances }: CrmResourceInstances,
  options: CrmResourceOptions,
): readonly string[] {
  const parts = instances.flatMap(primitivesOf);
  const promoted = parts.filter(({ role }) => role === 'Promoted');
  const counted = options.has('promoted') || promoted.length > 0 ? promoted : parts;
  return [...new Set(counted.flatMap(({ active }) => active.map(({ name }) => name)))];
}

function onlyPlace(
  call: ToolCall,
  options: CrmResourceOptions,
  found: CrmResourceInstances,
): Result<string, ToolResult> {
  const places = placesOf(found, options);
  const [place] = places;
  if (place !== undefined && places.length === 1) return ok(place);
  const where = places.length === 0 ? 'is not running' : `runs on ${places.join(', ')}`;
  return fail(
    toolFailure(call, CRM_EXIT.usage, `${found.name} ${where}: specify the node with --node`),
  );
}

function wishOf(
  options: CrmResourceOptions,
  resource: string,
  node: string,
  until: string | undefined,
): Wish {
  return { resource, node, role: options.has('promoted') ? 'Promoted' : 'Started', until };
}

function untilText({ until }: Wish, options: CrmResourceOptions): string {
  return until === undefined || options.has('quiet')
    ? ''
    : `Migration will take effect until: ${until}\n`;
}

function banText({ resource, node, role }: Wish, options: CrmResourceOptions): string {
  if (options.has('quiet')) return '';
  const what = role === 'Promoted' ? 'being promoted' : 'running';
  const id = `cli-ban-${resource}-on-${node}`;
  const when = 'even if no other node is available, until it is removed with crm_resource --clear';
  return `WARNING: ${id} keeps ${resource} from ${what} on ${node}, ${when}\n`;
}
