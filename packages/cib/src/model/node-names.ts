/** Lists all node names in a configuration, both explicit ones and those that resources create. */
import { cibBundleCounts } from './bundle-counts.ts';
import { everyResource } from './every-resource.ts';
import type { Configuration, Resource } from './model.ts';

/** Returns all node names, including remote nodes, guest nodes and bundle replicas (A1.9). */
export function configuredNodeNames({ nodes, resources }: Configuration): readonly string[] {
  return [
    ...nodes.map(({ name }) => name),
    ...[...everyResource(resources)].flatMap(impliedNodeNames),
  ];
}

/** Returns the names of the nodes that the resource creates. */
export function impliedNodeNames(resource: Resource): readonly string[] {
  if (resource.kind === 'bundle') {
    const { replicas } = cibBundleCounts(resource);
    return Array.from({ length: replicas }, (_, replica) => `${resource.id}-${replica}`);
  }
  if (resource.kind !== 'primitive') return [];
  const { agent, id, meta } = resource;
  const guests = meta.flatMap(({ pairs }) =>
    pairs.filter(({ name }) => name === 'remote-node').map(({ value }) => value),
  );
  const isConnection = agent.provider === 'pacemaker' && agent.type === 'remote';
  return isConnection ? [id, ...guests] : guests;
}
