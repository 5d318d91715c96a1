/** Interprets the meta-attributes of a resource (A1.6). */
import { INFINITY } from '@holdfast/base';
import { addMissingValues, metaOption, type Resource, mergeNvSets } from '@holdfast/cib';
import type { Cluster } from '../model/cluster.ts';
import type {
  ResourceStatusRole,
  ClusterResource,
  ResourceRequirement,
} from '../model/resource.ts';
import { isRemoteAgent, clusterStatusTimeMs } from './node-entries.ts';

export type ResourceMeta = ReadonlyMap<string, string>;

/**
 * Merges meta-attributes in order of precedence: the resource's own, its ancestors', the defaults, and its parent's
 * effective values (A1.6.1).
 */
export function resourceMetaOf(
  cluster: Cluster,
  resource: Resource,
  parent: ClusterResource | undefined,
): ResourceMeta {
  const { meta } = cluster.defaults;
  if (meta !== undefined && resource.meta.length === 0 && parent === undefined) return meta;
  const twin = parent?.children[0];
  if (twin?.configured === resource) return twin.meta;
  const context = {
    now: clusterStatusTimeMs(cluster),
    ...(resource.kind === 'primitive' ? { resource: resource.agent } : {}),
  };
  const values = new Map<string, string>();
  addMissingValues(values, mergeNvSets(resource.meta, context));
  for (let each = parent; each !== undefined; each = each.parent) {
    if (each.configured !== undefined)
      addMissingValues(values, mergeNvSets(each.configured.meta, context));
  }
  addMissingValues(values, mergeNvSets(cluster.cib.configuration.resourceDefaults, context));
  if (parent !== undefined) addMissingValues(values, parent.meta);
  return values;
}

/** Returns a clone's instance limit, which is never negative (A0.7). */
export function cloneLimitOf(meta: ResourceMeta, name: CountName): number {
  return Math.min(2 ** 31 - 1, Math.max(0, metaOption(meta, name)));
}

type CountName = 'clone-min' | 'clone-node-max' | 'promoted-max' | 'promoted-node-max';

export function migrationThresholdOf(meta: ResourceMeta): number {
  const value = metaOption(meta, 'migration-threshold');
  return value < 0 ? INFINITY : value;
}

/** Returns the effective value of the `requires` meta-attribute (A1.6.4). */
export function resourceRequirementOf(
  cluster: Cluster,
  resource: Resource,
  meta: ResourceMeta,
): ResourceRequirement {
  const { options, usesUnfencing } = cluster;
  const isDevice = resource.kind === 'primitive' && resource.agent.class === 'stonith';
  const isConnection = resource.kind === 'primitive' && isRemoteAgent(resource);
  const unfencing = isDevice || !options.isFencing ? 'quorum' : 'unfencing';
  const said = metaOption(meta, 'requires');
  if (said !== undefined) return said === 'unfencing' ? unfencing : said;
  if (isDevice || isConnection) return 'quorum';
  if (usesUnfencing) return unfencing;
  if (options.isFencing) return 'fencing';
  return options.quorumPolicy === 'ignore' ? 'nothing' : 'quorum';
}

export function needsFencing({ requires }: Pick<ClusterResource, 'requires'>): boolean {
  return requires === 'fencing' || requires === 'unfencing';
}

/** Sets whether the resource is managed or in maintenance (A1.6.5). */
export function setManaged({ options }: Cluster, resource: ClusterResource): void {
  resource.isManaged = metaOption(resource.meta, 'is-managed');
  if (metaOption(resource.meta, 'maintenance') || options.isMaintenance) {
    resource.isManaged = false;
    resource.isMaintenance = true;
  }
}

/** Returns the outermost ancestor, not counting a bundle ("top" in part B). */
export function topAncestorOf(resource: ClusterResource): ClusterResource {
  let top = resource;
  while (top.parent !== undefined && top.parent.variant !== 'bundle') top = top.parent;
  return top;
}

export function bundleOf(resource: ClusterResource): ClusterResource | undefined {
  const { parent } = topAncestorOf(resource);
  return parent ?? (resource.variant === 'bundle' ? resource : undefined);
}

/** Returns the role that `target-role` requires, or undefined if it imposes no restriction (A1.6.3). */
export function resourceStatusTargetRole(
  resource: ClusterResource,
): ResourceStatusRole | undefined {
  const role = metaOption(resource.meta, 'target-role');
  if (role === 'Stopped') return role;
  return role === 'Unpromoted' && topAncestorOf(resource).isPromotable ? role : undefined;
}

/** Returns all primitives at or below the resource, in order. */
export function primitivesOf(resource: ClusterResource): readonly ClusterResource[] {
  if (resource.variant === 'primitive' && resource.children.length === 0) return [resource];
  return everyResourcePart([resource]).filter(({ variant }) => variant === 'primitive');
}

/**
 * Returns the resources and all their descendants, parents first. The result is a snapshot that later changes do not
 * affect.
 */
export function everyResourcePart(
  resources: readonly ClusterResource[],
): readonly ClusterResource[] {
  const parts: ClusterResource[] = [];
  addParts(resources, parts);
  return parts;
}

function addParts(resources: readonly ClusterResource[], parts: ClusterResource[]): void {
  for (const resource of resources) {
    parts.push(resource);
    if (resource.children.length > 0) addParts(resource.children, parts);
  }
}
