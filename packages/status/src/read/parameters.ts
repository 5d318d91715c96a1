/**
 * Computes the parameters of a resource on a node, as well as the parameters of the resource's operations (A1.10,
 * A2.11, B3.1).
 */
import {
  addMissingValues,
  hasRule,
  type OpEntry,
  operationOption,
  type RuleContext,
  mergeNvSets,
} from '@holdfast/cib';
import { timerDelayMs } from '@holdfast/base';
import type { Cluster } from '../model/cluster.ts';
import type { ClusterNode } from '../model/node.ts';
import type { ClusterResource } from '../model/resource.ts';
import { findConfiguredOperation } from './intervals.ts';
import { clusterStatusTimeMs } from './node-entries.ts';

type Values = ReadonlyMap<string, string>;

/**
 * Returns the resource's parameters, which take precedence over those of its ancestors (A1.10). If no node is given,
 * rules are evaluated without node attributes.
 */
export function instanceParameters(
  cluster: Cluster,
  resource: ClusterResource,
  node: ClusterNode | undefined,
): Values {
  const known = resource.steadyParameters;
  if (known !== undefined) return known;
  let values = mergeNvSets([]);
  let isAlwaysTheSame = true;
  for (let each: ClusterResource | undefined = resource; each !== undefined; each = each.parent) {
    const sets = each.configured?.instance ?? [];
    if (sets.length === 0) continue;
    if (hasRule(sets)) isAlwaysTheSame = false;
    const outer = mergeNvSets(sets, nodeRuleContext(cluster, node));
    values = values.size === 0 ? outer : new Map([...outer, ...values]);
  }
  if (isAlwaysTheSame) resource.steadyParameters = values;
  return values;
}

/**
 * Returns true if the operation's parameters are the same on every node, because they depend on neither a rule nor a
 * host.
 */
export function hasSameParametersEverywhere(
  resource: ClusterResource,
  { task, intervalMs }: { readonly task: string; readonly intervalMs: number },
): boolean {
  if (resource.isNestingAllowed || resource.steadyParameters === undefined) return false;
  const op = findConfiguredOperation(resource.primitive?.operations ?? [], task, intervalMs);
  return op === undefined || !hasRule(op.instance);
}

export function nodeRuleContext(cluster: Cluster, node: ClusterNode | undefined): RuleContext {
  const context = { now: clusterStatusTimeMs(cluster) };
  return node === undefined ? context : { ...context, nodeAttributes: node.attributes };
}

type OperationParameters = {
  readonly values: Map<string, string>;
  /** Whether the operation has its own parameters. */
  readonly hasOwn: boolean;
};

/**
 * Returns the parameters passed to the agent for one operation. The `CRM_meta_` attributes are excluded, except for
 * the timeout of a recurring operation (B3.1.1, B3.1.2).
 */
export function operationParameters(
  cluster: Cluster,
  resource: ClusterResource,
  node: ClusterNode,
  operation: { readonly task: string; readonly intervalMs: number },
): OperationParameters {
  const { task, intervalMs } = operation;
  const values = new Map<string, string>();
  const address = addressByHost(cluster, resource);
  if (address !== undefined) values.set('addr', address);
  addMissingValues(values, instanceParameters(cluster, resource, node));
  const op = findConfiguredOperation(resource.primitive?.operations ?? [], task, intervalMs);
  const own =
    op === undefined ? new Map<string, string>() : ownOperationParameters(cluster, op, node);
  addMissingValues(values, own);
  // Tracing a one-time operation must not cause a restart. A recurring operation is sent again with the trace
  // parameters.
  const isOnlyWish = (name: string): boolean => intervalMs === 0 && TRACE.test(name);
  for (const name of [...values.keys()])
    if (isHidden(name) || isOnlyWish(name)) values.delete(name);
  if (intervalMs > 0) {
    values.set('CRM_meta_timeout', String(operationTimeoutMs(cluster, resource, task, intervalMs)));
    // A changed digest makes the scheduler send the monitor again.
    const threshold = operationOption(
      operationOptionsOf(cluster, resource, task, intervalMs),
      'failure-threshold',
    );
    if (threshold > 1) values.set('CRM_meta_failure_threshold', String(threshold));
  }
  return { values, hasOwn: [...own.keys()].some((name) => !isOnlyWish(name)) };
}

export function ownOperationParameters(
  cluster: Cluster,
  op: OpEntry,
  node: ClusterNode | undefined,
): Values {
  const { instance } = op;
  return hasRule(instance)
    ? mergeNvSets(instance, nodeRuleContext(cluster, node))
    : mergeNvSets(instance);
}

/** The parameters that enable agent tracing. */
const TRACE = /^trace_(ra|dir|file)$/;

const HIDDEN: ReadonlySet<string> = new Set([
  'id',
  'crm_feature_set',
  'op-digest',
  'on_node',
  'on_node_uuid',
  'pcmk_external_ip',
]);

export function isHidden(name: string): boolean {
  return HIDDEN.has(name) || name.startsWith('CRM_meta_');
}

/**
 * Returns the address for a bundle connection that has no address of its own: the name of the node that hosts its
 * container.
 */
export function addressByHost(cluster: Cluster, resource: ClusterResource): string | undefined {
  if (!isReachedByHost(cluster, resource)) return undefined;
  const container = resource.launcher;
  return (container?.assigned?.node ?? container?.active[0])?.name;
}

export function isReachedByHost(cluster: Cluster, resource: ClusterResource): boolean {
  if (!resource.isNestingAllowed) return false;
  return instanceParameters(cluster, resource, undefined).get('addr') === '#uname';
}

const DEFAULT_TIMEOUT_MS = 20_000;

/** Returns the operation's timeout in milliseconds (B1.3.3). */
export function operationTimeoutMs(
  cluster: Cluster,
  resource: ClusterResource,
  task: string,
  intervalMs: number,
): number {
  const ms = operationOption(operationOptionsOf(cluster, resource, task, intervalMs), 'timeout');
  return ms <= 0 ? DEFAULT_TIMEOUT_MS : timerDelayMs(ms);
}

/**
 * Returns an operation's options in order of precedence: the `<op>` attributes, its meta-attributes, and the defaults
 * (B1.3.1).
 */
export function operationOptionsOf(
  cluster: Cluster,
  resource: ClusterResource,
  task: string,
  intervalMs: number,
): Values {
  const op = findConfiguredOperation(resource.primitive?.operations ?? [], task, intervalMs);
  const { options } = cluster.defaults;
  if (op === undefined && options !== undefined) return options;
  // Rules in the defaults may depend on the task.
  const key = options === undefined ? `${task} ${intervalMs}` : op;
  const known = resource.operationOptions.get(key);
  if (known !== undefined) return known;
  const found = readOptions(cluster, resource, op, { name: task, intervalMs });
  if (resource.operationOptions.size === 0) resource.operationOptions = new Map();
  resource.operationOptions.set(key, found);
  return found;
}

function readOptions(
  cluster: Cluster,
  resource: ClusterResource,
  op: OpEntry | undefined,
  run: { readonly name: string; readonly intervalMs: number },
): Values {
  const { defaults } = cluster;
  const context = { now: clusterStatusTimeMs(cluster) };
  const values = new Map<string, string>();
  if (op !== undefined) {
    for (const [name, value] of Object.entries(op.options)) values.set(name, value);
    values.set('name', op.name);
    values.set('interval', op.interval);
    if (op.role !== undefined) values.set('role', op.role);
  }
  const agent = resource.agent;
  const rules = { ...context, op: run, ...(agent === undefined ? {} : { resource: agent }) };
  const layers = [
    op === undefined ? new Map<string, string>() : mergeNvSets(op.meta, context),
    defaults.options ?? mergeNvSets(cluster.cib.configuration.opDefaults, rules),
  ];
  for (const layer of layers) addMissingValues(values, layer);
  return values;
}
