/** Builds resource objects from the configuration: primitives, groups, clones and their instances (A1.5 to A1.7). */
import { appendItem } from '@holdfast/base';
import type { Clone, Group, Primitive, Resource } from '@holdfast/cib';
import {
  CLONE_INSTANCES_MAX,
  metaOption,
  parseDurationLeniently,
  mergeNvSets,
  writtenMetaOption,
} from '@holdfast/cib';
import type { Cluster } from '../model/cluster.ts';
import {
  type ClusterResource,
  newClusterResource,
  type ResourceTraits,
} from '../model/resource.ts';
import { initAllowedNodes } from './allowed-nodes.ts';
import { readBundleStatus } from './bundles.ts';
import { withDefaultMonitors } from './default-monitors.ts';
import { type ResourceStatusContext, registerResource, traitsOf } from './resource-base.ts';
import { utilizationAmount, isRemoteAgent, clusterStatusTimeMs } from './node-entries.ts';
import { cloneLimitOf, resourceMetaOf, topAncestorOf } from './meta-attributes.ts';

/** Returns undefined for an unusable resource. The error was already reported when the configuration was read. */
export function readResourceStatus(
  cluster: Cluster,
  resource: Resource,
  around: ResourceStatusContext,
): ClusterResource | undefined {
  switch (resource.kind) {
    case 'primitive':
      return readPrimitive(cluster, resource, around);
    case 'group':
      return readGroup(cluster, resource, around);
    case 'clone':
      return readClone(cluster, resource, around);
    case 'bundle':
      return readBundleStatus(cluster, resource, around, readResourceStatus);
  }
}

function readPrimitive(
  cluster: Cluster,
  configured: Primitive,
  around: ResourceStatusContext,
): ClusterResource | undefined {
  const { parent } = around;
  const meta = resourceMetaOf(cluster, configured, parent);
  const primitive = cluster.hasDefaultMonitors
    ? withDefaultMonitors(
        configured,
        meta,
        parent !== undefined && topAncestorOf(parent).isPromotable,
      )
    : configured;
  const resource = registerResource(
    cluster,
    newClusterResource(traitsOf(cluster, primitive, around, meta)),
  );
  const isConnection = isRemoteAgent(primitive);
  const migrates = writtenMetaOption(meta, 'allow-migrate');
  resource.isMigratable = migrates ?? (isConnection && !meta.has('container'));
  if (primitive.agent.class === 'stonith') cluster.hasFenceDevice = true;
  if (primitive.utilization.length > 0) {
    const amounts = mergeNvSets(primitive.utilization, { now: clusterStatusTimeMs(cluster) });
    resource.utilization = new Map(
      [...amounts].map(([name, value]) => [name, utilizationAmount(value)]),
    );
  }
  setReconnect(cluster, resource, isConnection);
  noteTemplate(cluster, primitive);
  initAllowedNodes(cluster, resource);
  return resource;
}

/**
 * Applies `reconnect_interval`, the delay before a remote node is retried. It also becomes the failure timeout
 * (A1.9.3).
 */
function setReconnect(cluster: Cluster, resource: ClusterResource, isConnection: boolean): void {
  if (!isConnection || resource.meta.has('container') || resource.primitive === undefined) return;
  const parameters = mergeNvSets(resource.primitive.instance, {
    now: clusterStatusTimeMs(cluster),
  });
  const interval = parseDurationLeniently(parameters.get('reconnect_interval')) ?? 0;
  if (interval <= 0) return;
  resource.reconnectMs = interval;
  resource.failureTimeoutMs = interval;
}

function noteTemplate({ templates }: Cluster, { template, id }: Primitive): void {
  if (template === undefined) return;
  const derived = templates.get(template) ?? [];
  if (!derived.includes(id)) derived.push(id);
  templates.set(template, derived);
}

function readGroup(
  cluster: Cluster,
  group: Group,
  around: ResourceStatusContext,
): ClusterResource | undefined {
  const meta = resourceMetaOf(cluster, group, around.parent);
  const traits = {
    ...traitsOf(cluster, group, around, meta),
    isOrdered: metaOption(meta, 'ordered'),
    isCollocated: metaOption(meta, 'collocated'),
  };
  const resource = registerResource(cluster, newClusterResource(traits));
  for (const member of group.members) {
    const inside = { parent: resource, ...numbered(around) };
    const child = readPrimitive(cluster, member, inside);
    if (child !== undefined) resource.children = appendItem(resource.children, child);
  }
  initAllowedNodes(cluster, resource);
  return resource;
}

function numbered({ number }: ResourceStatusContext): Pick<ResourceStatusContext, 'number'> {
  return number === undefined ? {} : { number };
}

function readClone(
  cluster: Cluster,
  clone: Clone,
  around: ResourceStatusContext,
): ClusterResource | undefined {
  const meta = new Map(resourceMetaOf(cluster, clone, around.parent));
  const traits = cloneTraits(cluster, clone, around, meta);
  if (traits === undefined) return undefined;
  const resource = registerResource(cluster, newClusterResource(traits));
  const count = Math.max(1, traits.instancesMax);
  for (let number = 0; number < count; number += 1) {
    const child = addCloneInstance(cluster, resource);
    if (child !== undefined && traits.instancesMax <= 0) markResourceStatusRemoved(child);
  }
  initAllowedNodes(cluster, resource);
  return resource;
}

/** Adds the next instance of a clone (A1.7.4). Also used for a surplus instance found in a history (A2.8.2). */
export function addCloneInstance(
  cluster: Cluster,
  clone: ClusterResource,
): ClusterResource | undefined {
  const { configured } = clone;
  if (configured?.kind !== 'clone') return undefined;
  const around = { parent: clone, number: clone.children.length };
  const child = readResourceStatus(cluster, configured.child, around);
  if (child !== undefined) clone.children = appendItem(clone.children, child);
  return child;
}

export function markResourceStatusRemoved(resource: ClusterResource): void {
  resource.isRemoved = true;
  for (const child of resource.children) markResourceStatusRemoved(child);
}

/** Only agents of these classes support globally unique instances (A1.7.2). */
function canBeUnique({ child }: Clone): boolean {
  const primitives = child.kind === 'group' ? child.members : [child];
  return primitives.every(({ agent }) => agent.class === 'ocf' || agent.class === 'stonith');
}

function cloneTraits(
  cluster: Cluster,
  clone: Clone,
  around: ResourceStatusContext,
  meta: Map<string, string>,
): ResourceTraits | undefined {
  const isPromotable = metaOption(meta, 'promotable');
  const primitives = clone.child.kind === 'group' ? clone.child.members : [clone.child];
  if (isPromotable && primitives.some(({ agent }) => agent.class !== 'ocf')) return undefined;
  const nodes = Math.max(1, cluster.nodes.length);
  let max = Math.min(
    Math.max(0, metaOption(meta, 'clone-max') ?? nodes),
    Math.max(nodes, CLONE_INSTANCES_MAX),
  );
  let perNode = cloneLimitOf(meta, 'clone-node-max');
  let isUnique = writtenMetaOption(meta, 'globally-unique') ?? perNode > 1;
  if (!canBeUnique(clone) && isUnique) {
    isUnique = false;
    max = Math.min(max, nodes);
  }
  if (!isUnique) perNode = Math.min(perNode, 1);
  const own = traitsOf(cluster, clone, around, meta);
  if (!meta.has('resource-stickiness')) meta.set('resource-stickiness', '1');
  meta.set('globally-unique', String(isUnique));
  meta.set('clone-max', String(max));
  const promoted = isPromotable
    ? {
        promotedMax: cloneLimitOf(meta, 'promoted-max'),
        promotedPerNode: cloneLimitOf(meta, 'promoted-node-max'),
      }
    : {};
  return {
    ...own,
    isOrdered: writtenMetaOption(meta, 'ordered') === true,
    isPromotable,
    instancesMax: max,
    instancesPerNode: perNode,
    instancesMin: cloneLimitOf(meta, 'clone-min'),
    ...promoted,
  };
}
