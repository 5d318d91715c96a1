/** Finds where an option is set: on the resource, on one of its ancestors, or in the resource defaults. */
import { mergeNvSets, metaOption, type NvSet } from '@holdfast/cib';
import {
  type Cluster,
  type ClusterResource,
  clusterStatusTimeMs,
  type FailedOperation,
  isShutdownRequested,
  resourceStatusTargetRole,
} from '@holdfast/status';
import { optionWithout } from './cause-removal.ts';
import { type CauseRemedy, type DecisionCause, ruleCause, stating } from './cause.ts';
import { cleanupRemedy, optionRemedy, wholeOf } from './remedies.ts';
import { ticketCause } from './ticket-cause.ts';

/** `owner` is undefined if the value comes from the resource defaults. */
type Origin = { readonly owner: ClusterResource | undefined; readonly value: string };

/** Returns the innermost definition of a meta-attribute (A1.6.1), or undefined if it is not set. */
function metaOriginOf(
  cluster: Cluster,
  resource: ClusterResource,
  name: string,
): Origin | undefined {
  const context = {
    now: clusterStatusTimeMs(cluster),
    ...(resource.agent === undefined ? {} : { resource: resource.agent }),
  };
  const valueIn = (sets: readonly NvSet[]): string | undefined =>
    mergeNvSets(sets, context).get(name);
  for (let each: ClusterResource | undefined = resource; each !== undefined; each = each.parent) {
    const value = valueIn(each.configured?.meta ?? []);
    if (value !== undefined) return { owner: each, value };
  }
  const value = valueIn(cluster.cib.configuration.resourceDefaults);
  return value === undefined ? undefined : { owner: undefined, value };
}

/**
 * Describes a meta-attribute as a cause, such as `target-role=Stopped for db`. `usual` is shown if the attribute is
 * not set. `value` is the value that the suggested command sets.
 */
export function metaCause(
  cluster: Cluster,
  resource: ClusterResource,
  { name, usual, value }: { name: string; usual: string; value?: string },
): DecisionCause {
  const origin = metaOriginOf(cluster, resource, name);
  // The implicit resources of a bundle have no configuration of their own.
  const changed =
    origin?.owner ?? (resource.isInternal || origin !== undefined ? wholeOf(resource) : resource);
  const owner = origin !== undefined && origin.owner === undefined ? 'rsc_defaults' : changed.xmlId;
  return {
    kind: 'meta-attribute',
    id: name,
    ...stating({ kind: 'option', name, value: origin?.value ?? usual, owner }),
    ...(value === undefined ? { remedy: undefined } : optionRemedy(changed, name, value)),
    removals: [{ kind: 'option', owner, ...optionWithout(name, origin?.value) }],
  };
}

export function propertyCause(
  name: string,
  value: string,
  { hasRemedy } = { hasRemedy: false },
): DecisionCause {
  const other = optionWithout(name, value);
  const remedy = hasRemedy ? `crm configure property ${name}=${other.value ?? ''}` : undefined;
  const removals = [{ kind: 'property', ...other }] as const;
  return {
    kind: 'property',
    id: name,
    ...stating({ kind: 'property', name, value }),
    remedy,
    removals,
  };
}

/** Returns the reason why the resource must be stopped everywhere, or undefined if it merely has no eligible node. */
export function stopCause(cluster: Cluster, resource: ClusterResource): DecisionCause | undefined {
  if (resourceStatusTargetRole(resource) === 'Stopped') {
    return metaCause(cluster, resource, {
      name: 'target-role',
      usual: 'Stopped',
      value: 'Started',
    });
  }
  const failure = cluster.failures.find((each) => each.resource === resource);
  if (
    failure !== undefined &&
    resource.unresolvedFailures.some(({ onFail }) => onFail === 'stop')
  ) {
    return failureCause([failure], cleanupRemedy(resource), 'stop');
  }
  const { remoteNode } = resource;
  if (remoteNode === undefined || !isShutdownRequested(remoteNode)) return undefined;
  return ruleCause('being-shut-down', resource.id, remoteNode.name);
}

/** Returns the reason why the resource is unmanaged, or undefined if it is managed. */
export function unmanagedCause(
  cluster: Cluster,
  resource: ClusterResource,
): DecisionCause | undefined {
  const { isManaged, isBlocked, isMaintenance, isRemoved, xmlId, meta } = resource;
  if (isManaged) return undefined;
  if (isBlocked) return blockCauseOf(cluster, resource);
  if (cluster.options.isMaintenance) {
    return propertyCause('maintenance-mode', 'true', { hasRemedy: true });
  }
  const host = resource.active.find((node) => node.isMaintenance);
  if (host?.connection !== undefined && !host.attributes.has('maintenance')) {
    return unmanagedCause(cluster, host.connection);
  }
  if (host !== undefined) {
    const remedy = `crm node ready ${host.name}`;
    const removals = [{ kind: 'node-attribute', node: host.name, name: 'maintenance' }] as const;
    const stated = stating({ kind: 'node-state', node: host.name, state: 'maintenance' });
    return { kind: 'node', id: host.name, ...stated, remedy, removals };
  }
  if (isMaintenance && metaOption(meta, 'maintenance')) {
    return metaCause(cluster, resource, { name: 'maintenance', usual: 'true', value: 'false' });
  }
  if (!metaOption(meta, 'is-managed')) {
    return metaCause(cluster, resource, { name: 'is-managed', usual: 'false', value: 'true' });
  }
  if (isRemoved && !cluster.options.stopsRemoved) {
    return ruleCause('removed-and-kept', xmlId);
  }
  const fencing = propertyCause('stonith-enabled', 'true');
  return { ...fencing, ...stating({ kind: 'fencing-without-device' }) };
}

/** Returns the cause that blocks the resource until an administrator intervenes. */
function blockCauseOf(cluster: Cluster, resource: ClusterResource): DecisionCause | undefined {
  const { blockCause } = resource;
  const remedy = cleanupRemedy(resource);
  if (blockCause === undefined) return undefined;
  if (blockCause === 'multiple-active') {
    const option = { name: 'multiple-active', usual: 'block', value: 'stop_start' };
    return metaCause(cluster, resource, option);
  }
  if (blockCause.kind === 'ticket') return ticketCause(cluster, blockCause, 'ticket-freeze');
  const { entry } = blockCause;
  const failures = cluster.failures.filter((each) => each.entry === entry);
  return failureCause(
    failures.length > 0 ? failures : recordedFailure(cluster, resource, entry),
    remedy,
    'block',
  );
}

/**
 * Builds the failure for a history entry that bans or blocks a resource but is not listed as a failure, such as a
 * probe that could not be executed.
 */
export function recordedFailure(
  { nodes }: Cluster,
  resource: ClusterResource,
  entry: FailedOperation['entry'],
): readonly FailedOperation[] {
  return nodes
    .filter(({ state }) => state?.history.some(({ ops }) => ops.includes(entry)))
    .map((node) => ({ resource, node, entry }));
}

/** Describes failed operations as a cause. `onFail` is their consequence. */
export function failureCause(
  failures: readonly FailedOperation[],
  remedy: CauseRemedy,
  onFail?: 'stop' | 'standby' | 'block',
): DecisionCause {
  const found = failures.map(({ entry, node }) => ({ key: entry.operationKey, node: node.name }));
  return {
    kind: 'failure',
    id: found[0]?.key ?? '',
    ...stating({ kind: 'failed-operations', operations: found, onFail }),
    ...remedy,
    removals: found.map((each) => ({ kind: 'operation', ...each })),
  };
}
