/** Determines which services a cluster provides, so that the states before and after a failure can be compared. */
import type { NodeName } from '@holdfast/base';
import { type Cluster, type ClusterResource, needsFailover, primitivesOf } from '@holdfast/status';

/** A primitive in one role. All instances of an anonymous clone are one service, which any of them can provide. */
export type RunningPrimitive = {
  readonly resource: ClusterResource;
  readonly task: 'start' | 'promote';
  readonly nodes: readonly NodeName[];
  /** False if every instance is in maintenance mode, which suspends monitors, so that a crash would go unnoticed. */
  readonly isMonitored: boolean;
};

/** Returns the services that run on reachable nodes, by a key that does not depend on their placement. */
export function runningServices({ resources }: Cluster): ReadonlyMap<string, RunningPrimitive> {
  const services = new Map<string, RunningPrimitive>();
  for (const resource of resources.flatMap(primitivesOf).filter(needsFailover)) {
    const nodes = resource.active.filter(({ isOnline }) => isOnline).map(({ name }) => name);
    if (nodes.length === 0) continue;
    for (const task of tasksOf(resource)) {
      const key = `${task} ${resource.isUnique ? resource.id : resource.xmlId}`;
      const known = services.get(key);
      const isMonitored = known?.isMonitored === true || !resource.isMaintenance;
      services.set(key, {
        resource,
        task,
        nodes: [...(known?.nodes ?? []), ...nodes],
        isMonitored,
      });
    }
  }
  return services;
}

/** A start or promotion on `to` that the failure of `from` would cause. */
export type Move = Pick<RunningPrimitive, 'resource' | 'task'> & {
  readonly from: NodeName;
  readonly to: NodeName;
};

function tasksOf({ role }: ClusterResource): readonly RunningPrimitive['task'][] {
  return role === 'Promoted' ? ['start', 'promote'] : ['start'];
}

export function namesOf(services: readonly RunningPrimitive[]): readonly string[] {
  return [...new Set(services.map(({ resource }) => resource.xmlId))];
}
