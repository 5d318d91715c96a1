/** Builds the attributes of an action for the agent and for the daemon that executes it (B7.5). */
import { addMissingValues } from '@holdfast/cib';
import {
  addressByHost,
  bundleOf,
  type ClusterNode,
  type ClusterResource,
  currentNode,
  findConfiguredOperation,
  instanceParameters,
  ownOperationParameters,
} from '@holdfast/status';
import type { ScheduledAction } from '../work/action.ts';
import type { SchedulerWork } from '../work/work.ts';
import { operationMetaAttributes } from './operation-meta.ts';

/** Version of the rules by which actions are generated. */
const FEATURE_SET = '3.19.0';
/** A program that has stopped responding usually ignores the request to stop, too. */
const BRIEF_STOP_MS = 5000;

/**
 * Returns the attributes of an action. Parameters keep their names, and attributes added by the cluster have the
 * prefix `CRM_meta_`.
 */
export function actionAttributesOf(
  work: SchedulerWork,
  action: ScheduledAction,
): ReadonlyMap<string, string> {
  const values = attributesAnywhere(work, action, operationMetaAttributes(work, action));
  const { node } = action;
  if (node !== undefined && !isPlainPseudo(action)) addNodeAttributes(values, node);
  return values;
}

export function addNodeAttributes(values: Map<string, string>, { name, id }: ClusterNode): void {
  values.set('CRM_meta_on_node', name);
  values.set('CRM_meta_on_node_uuid', id);
}

/** Like `actionAttributesOf`, but without the attributes that identify the node. */
export function attributesAnywhere(
  work: SchedulerWork,
  action: ScheduledAction,
  meta: ReadonlyMap<string, string>,
): Map<string, string> {
  const { resource } = action;
  const values = new Map([['crm_feature_set', FEATURE_SET]]);
  if (resource?.variant === 'primitive') addParameters(work, action, resource, values);
  for (const [name, value] of meta) {
    if (!/[#:]/.test(name)) addNew(values, metaName(name), value);
  }
  for (let each = resource; each !== undefined; each = each.parent) {
    for (const [name, value] of ofResource(each)) values.set(name, value);
  }
  if (action.task === 'stop' && resource !== undefined && work.briefStops.has(resource))
    values.set('CRM_meta_stop_grace', String(BRIEF_STOP_MS));
  const around = resource === undefined ? [] : [...ofSurroundings(resource), ...ofHost(action)];
  for (const [name, value] of around) values.set(name, value);
  return values;
}

/** Returns true for a pseudo-action that has no node. Fencing a guest is a pseudo-action but does have a node. */
export function isPlainPseudo({ isPseudo, task }: ScheduledAction): boolean {
  return isPseudo && task !== 'stonith';
}

/** Cache of prefixed names. All operations use the same few names. */
const META_NAMES = new Map<string, string>();
const META_NAMES_MAX = 1000;

function metaName(name: string): string {
  let found = META_NAMES.get(name);
  if (found === undefined) {
    found = `CRM_meta_${name.replaceAll('-', '_')}`;
    if (META_NAMES.size < META_NAMES_MAX) META_NAMES.set(name, found);
  }
  return found;
}

function addNew(values: Map<string, string>, name: string, value: string): void {
  if (!values.has(name)) values.set(name, value);
}

function addParameters(
  { cluster }: SchedulerWork,
  { task, intervalMs, node, rare }: ScheduledAction,
  resource: ClusterResource,
  values: Map<string, string>,
): void {
  const op = findConfiguredOperation(
    resource.primitive?.operations ?? [],
    rare?.cancelled ?? task,
    intervalMs,
  );
  if (op !== undefined) addMissingValues(values, ownOperationParameters(cluster, op, node));
  const address = addressByHost(cluster, resource);
  if (address !== undefined) addNew(values, 'addr', address);
  addMissingValues(values, instanceParameters(cluster, resource, node));
}

type Pair = readonly [string, string];

function ofResource(resource: ClusterResource): readonly Pair[] {
  const { variant, number, meta } = resource;
  if (variant === 'clone') return ofClone(resource);
  if (variant !== 'primitive') return [];
  const pairs: Pair[] = [];
  if (number !== undefined) pairs.push(['CRM_meta_clone', String(number)]);
  const guest = meta.get('remote-node');
  if (guest !== undefined) pairs.push(['CRM_meta_remote_node', guest]);
  return pairs;
}

/** Returns the attributes that a clone passes to its instances. */
function ofClone(clone: ClusterResource): readonly Pair[] {
  const pairs: Pair[] = [
    ['CRM_meta_globally_unique', String(clone.isUnique)],
    ['CRM_meta_notify', String(clone.isNotified)],
    ['CRM_meta_clone_max', String(clone.instancesMax)],
    ['CRM_meta_clone_node_max', String(clone.instancesPerNode)],
  ];
  if (!clone.isPromotable) return pairs;
  for (const word of ['promoted', 'master']) {
    pairs.push([`CRM_meta_${word}_max`, String(clone.promotedMax)]);
    pairs.push([`CRM_meta_${word}_node_max`, String(clone.promotedPerNode)]);
  }
  return pairs;
}

function ofSurroundings(resource: ClusterResource): readonly Pair[] {
  const address = externalAddress(resource);
  const container = launcherOf(resource)?.id;
  return [
    ...(address === undefined ? [] : [['pcmk_external_ip', address] as const]),
    ...(container === undefined ? [] : [['CRM_meta_container', container] as const]),
  ];
}

/** Returns the external address of a bundled resource. */
function externalAddress(resource: ClusterResource): string | undefined {
  if (resource.number === undefined) return undefined;
  return bundleOf(resource)?.replicas.find(({ inner }) => inner === resource)?.address;
}

/** Returns the launcher of the outermost ancestor that has one, counting the resource itself. */
function launcherOf(resource: ClusterResource): ClusterResource | undefined {
  let found: ClusterResource | undefined;
  for (let each: ClusterResource | undefined = resource; each !== undefined; each = each.parent) {
    if (each.launcher !== undefined) found = each.launcher;
  }
  return found;
}

const GOING_UP: ReadonlySet<string> = new Set(['start', 'monitor', 'promote']);
const GOING_DOWN: ReadonlySet<string> = new Set(['stop', 'demote']);

/** For an action on a guest node, returns the attributes that identify the physical host. */
function ofHost(action: ScheduledAction): readonly Pair[] {
  const { node, resource, task, meta } = action;
  if (node?.kind !== 'guest' || resource === undefined) return [];
  const what = task === 'notify' ? (meta.get('notify_operation') ?? '') : task;
  const host = hostOf(node, what);
  if (host === undefined) return [];
  const target = resource.meta.get('container-attribute-target');
  const pairs: Pair[] = [['CRM_meta_physical_host', host.name]];
  if (target !== undefined) pairs.unshift(['CRM_meta_container_attribute_target', target]);
  return pairs;
}

function hostOf({ connection }: ClusterNode, task: string): ClusterNode | undefined {
  const launcher = connection?.launcher;
  if (launcher === undefined) return undefined;
  if (GOING_UP.has(task)) return launcher.assigned?.node;
  return GOING_DOWN.has(task) ? currentNode(launcher) : undefined;
}
