/**
 * Limits the number of clone instances and bundle replicas, because each one needs its own object with a table of all
 * nodes.
 */
import { BUNDLE_REPLICAS_MAX } from '../model/bundle-counts.ts';
import type { CibFault } from '../fault.ts';
import { integerPrefix } from '../model/literals.ts';
import type { Configuration, Resource } from '../model/model.ts';

/** Maximum number of instances per clone. A cluster with more nodes than this can still have one instance per node. */
export const CLONE_INSTANCES_MAX = 250;

/** Warns if a resource requests more instances than will be created. */
export function verifyInstanceCounts(
  { nodes }: Configuration,
  resource: Resource,
): readonly CibFault[] {
  if (resource.kind === 'bundle') {
    const { id, container } = resource;
    return tooMany(id, 'replicas', container['replicas'], BUNDLE_REPLICAS_MAX);
  }
  if (resource.kind !== 'clone') return [];
  const most = Math.max(CLONE_INSTANCES_MAX, nodes.length);
  return resource.meta.flatMap(({ pairs }) =>
    pairs
      .filter(({ name }) => name === 'clone-max')
      .flatMap(({ id, value }) => tooMany(id, 'clone-max', value, most)),
  );
}

function tooMany(
  element: string,
  attribute: string,
  value: string | undefined,
  most: number,
): readonly CibFault[] {
  if (value === undefined || (integerPrefix(value) ?? 0) <= most) return [];
  const what = `only ${most} will be created and the rest will be ignored; use at most ${most}`;
  return [{ severity: 'warning', element, attribute, value, what }];
}
