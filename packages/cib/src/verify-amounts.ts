/** How many instances and replicas are made at most: each is an object with a table of nodes. */
import { BUNDLE_REPLICAS_MAX } from './bundle-counts.ts';
import type { CibFault } from './fault.ts';
import { integerPrefix } from './literals.ts';
import type { Configuration, Resource } from './model.ts';

/** Of a clone; where there are more nodes, one for each node. */
export const CLONE_INSTANCES_MAX = 250;

/** More instances than that are not made, so it is reported. */
export function verifyCibInstanceCounts(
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
  const what = `only ${most} are created and the rest are ignored; use at most ${most}`;
  return [{ severity: 'warning', element, attribute, value, what }];
}
