/** Lists what cannot start or be promoted without something else, according to groups and mandatory constraints. */
import { INFINITY } from '@holdfast/base';
import type { ColocationConstraint, OrderConstraint } from '@holdfast/cib';
import type { Cluster } from '../model/cluster.ts';
import type { ClusterResource } from '../model/resource.ts';
import { everyResourcePart } from '../read/meta-attributes.ts';
import { resourcesOfSet } from '../references.ts';
import { taskOfRole } from './parts.ts';

type Side = { readonly resources: readonly ClusterResource[]; readonly task: string };

export type Dependency = {
  readonly needed: Side;
  readonly dependent: Side;
  /** True if any one of the needed resources is enough. */
  readonly isAnyEnough?: boolean;
};

export function mandatoryDependencies(cluster: Cluster): readonly Dependency[] {
  return [
    ...everyResourcePart(cluster.resources)
      .filter(
        ({ variant, isOrdered, isCollocated }) =>
          variant === 'group' && (isOrdered || isCollocated),
      )
      .flatMap(({ children }) => chain({ resources: children, task: 'start' })),
    ...cluster.cib.configuration.constraints.flatMap((each) => {
      if (each.kind === 'colocation') return ofColocation(cluster, each);
      return each.kind === 'order' && each.orderKind === 'Mandatory' ? ofOrder(cluster, each) : [];
    }),
  ];
}

export function mandatoryColocations(cluster: Cluster): readonly Dependency[] {
  return cluster.cib.configuration.constraints.flatMap((each) =>
    each.kind === 'colocation' ? ofColocation(cluster, each) : [],
  );
}

/** Returns the resources together with everything that they need, directly or indirectly. */
export function withNeededResources(
  cluster: Cluster,
  resources: readonly ClusterResource[],
): readonly ClusterResource[] {
  const dependencies = mandatoryDependencies(cluster).map(({ needed, dependent }) => ({
    needed: everyResourcePart(needed.resources),
    dependent: everyResourcePart(dependent.resources),
  }));
  const found = new Set(resources);
  for (const part of found)
    for (const { needed } of dependencies.filter(({ dependent }) => dependent.includes(part)))
      for (const each of needed) found.add(each);
  return [...found];
}

function sideOf(cluster: Cluster, resources: readonly string[], task = 'start'): Side {
  return { resources: resourcesOfSet(cluster, { resources }) ?? [], task };
}

/** Makes each resource depend on the one before it. */
function chain({ resources, task }: Side): readonly Dependency[] {
  return resources.slice(1).map((resource, index) => ({
    needed: { resources: resources.slice(index, index + 1), task },
    dependent: { resources: [resource], task },
  }));
}

function ofColocation(
  cluster: Cluster,
  { what, score }: ColocationConstraint,
): readonly Dependency[] {
  const side = (ids: readonly string[], role: string | undefined): Side =>
    sideOf(cluster, ids, taskOfRole(role));
  if (what.kind === 'pair') {
    const dependent = side([what.dependent], what.dependentRole);
    return score < INFINITY ? [] : [{ needed: side([what.primary], what.primaryRole), dependent }];
  }
  return what.sets.flatMap((set, index) => {
    const { resources, role, ordering = 'group' } = set;
    const own = side(ordering === 'group' ? resources : resources.toReversed(), role);
    const within = set.sequential && (set.score ?? score) >= INFINITY ? chain(own) : [];
    const next = what.sets[index + 1];
    return next === undefined || score < INFINITY
      ? within
      : [...within, { needed: side(next.resources, next.role), dependent: own }];
  });
}

function ofOrder(cluster: Cluster, { what }: OrderConstraint): readonly Dependency[] {
  if (what.kind === 'pair') {
    const { first, firstAction, then, thenAction = firstAction } = what;
    return [
      {
        needed: sideOf(cluster, [first], firstAction),
        dependent: sideOf(cluster, [then], thenAction),
      },
    ];
  }
  return what.sets.flatMap(
    ({ resources, action, sequential, requireAll, kind = 'Mandatory' }, index) => {
      const needed = sideOf(cluster, resources, action);
      const within = sequential && kind === 'Mandatory' ? chain(needed) : [];
      const next = what.sets[index + 1];
      if (next === undefined) return within;
      const dependent = sideOf(cluster, next.resources, next.action);
      return [...within, { needed, dependent, isAnyEnough: !requireAll }];
    },
  );
}
