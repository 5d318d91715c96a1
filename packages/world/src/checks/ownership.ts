/** Checks that a resource never runs, or is promoted, on more nodes than it may. Only the true state counts. */
import { integerPrefix, type Configuration, mergeNvSets, type Resource } from '@holdfast/cib';
import type { World } from '../world.ts';

/** The number of nodes on which a primitive may be active, and on which it may be promoted. */
export type OwnershipLimit = { readonly active: number; readonly promoted: number };

const SINGLE: OwnershipLimit = { active: 1, promoted: 1 };

/** Returns the limits of the cloned primitives, from `clone-max` and `promoted-max`. */
export function ownershipLimits({ resources }: Configuration): ReadonlyMap<string, OwnershipLimit> {
  const limits = new Map<string, OwnershipLimit>();
  for (const resource of resources) {
    if (resource.kind !== 'clone') continue;
    const meta = mergeNvSets(resource.meta);
    const count = (text: string | undefined): number | undefined =>
      text === undefined ? undefined : integerPrefix(text);
    const active = count(meta.get('clone-max')) ?? Infinity;
    const promoted = count(meta.get('promoted-max') ?? meta.get('master-max')) ?? 1;
    for (const id of primitivesOf(resource.child)) limits.set(id, { active, promoted });
  }
  return limits;
}

function primitivesOf(resource: Resource): readonly string[] {
  return resource.kind === 'group' ? resource.members.map(({ id }) => id) : [resource.id];
}

/**
 * Reports `two-owners` and `two-promoted`. A resource without a limit may run on one node. A frozen node counts,
 * because its services continue when it thaws.
 */
export function watchOwnership(
  world: World,
  limits: ReadonlyMap<string, OwnershipLimit>,
  isWaived: () => boolean = () => false,
): void {
  const others = (
    node: string,
    resource: string,
    role: 'active' | 'promoted',
  ): readonly string[] => {
    const names = world
      .machines()
      .filter((host) => host.name !== node && host.services[role]().includes(resource))
      .map(({ name }) => name);
    return names.length >= (limits.get(resource) ?? SINGLE)[role] && !isWaived() ? names : [];
  };
  world.on('service-started', ({ node, resource }) => {
    const owners = others(node, resource, 'active');
    if (owners.length > 0)
      world.report(
        'two-owners',
        `${resource} starts on ${node} while it is active on ${owners.join(', ')}`,
      );
  });
  world.on('service-promoted', ({ node, resource }) => {
    const owners = others(node, resource, 'promoted');
    if (owners.length > 0)
      world.report(
        'two-promoted',
        `${resource} is promoted on ${node} while it is promoted on ${owners.join(', ')}`,
      );
  });
}
