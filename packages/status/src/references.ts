/** Resolves the resource, template and tag names in constraints (A4.2.1, A4.2.2). */
import type { ResourceSet } from '@holdfast/cib';
import type { Cluster } from './model/cluster.ts';
import type { ClusterResource } from './model/resource.ts';
import { topAncestorOf } from './read/meta-attributes.ts';

/**
 * Returns the resource with the given name. A name that occurs only in the operation history resolves to the whole
 * clone.
 */
export function findScheduledResource(cluster: Cluster, name: string): ClusterResource | undefined {
  const exact = cluster.byId.get(name);
  if (exact !== undefined) return exact;
  const byHistory = cluster.byHistoryName.get(name);
  return byHistory === undefined ? undefined : topAncestorOf(byHistory);
}

/** Returns the resource IDs that a template or tag expands to, or undefined if `name` is neither. */
function membersOf(cluster: Cluster, name: string): readonly string[] | undefined {
  return cluster.templates.get(name) ?? cluster.cib.configuration.tags.get(name);
}

type Named =
  | { readonly kind: 'resource'; readonly resource: ClusterResource }
  | { readonly kind: 'several'; readonly names: readonly string[] };

export function resolveResourceReference(cluster: Cluster, name: string): Named | undefined {
  const resource = findScheduledResource(cluster, name);
  if (resource !== undefined) return { kind: 'resource', resource };
  const names = membersOf(cluster, name);
  return names === undefined || names.length === 0 ? undefined : { kind: 'several', names };
}

/** Returns the members of a set with templates and tags expanded, or undefined if any member is unknown. */
export function resourcesOfSet(
  cluster: Cluster,
  { resources }: Pick<ResourceSet, 'resources'>,
): readonly ClusterResource[] | undefined {
  const found: ClusterResource[] = [];
  for (const name of resources) {
    const named = resolveResourceReference(cluster, name);
    if (named === undefined) return undefined;
    const each =
      named.kind === 'resource'
        ? [named.resource]
        : named.names.map((member) => findScheduledResource(cluster, member));
    for (const resource of each) {
      if (resource === undefined) return undefined;
      found.push(resource);
    }
  }
  return found;
}
