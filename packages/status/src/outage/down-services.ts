/** Decides which services are down. The status, health checks, metrics, dashboard and forecast share this verdict. */
import type { Cluster } from '../model/cluster.ts';
import { isUnprobedMember } from '../model/node.ts';
import type { ClusterResource } from '../model/resource.ts';
import { topAncestorOf } from '../read/meta-attributes.ts';
import { intendedStops } from './intended-stops.ts';
import { servingParts, type ServiceTask } from './parts.ts';

export type DownService = {
  /** The ID of the primitive, or of a bundle that has none. */
  readonly id: string;
  /** One instance of the primitive. */
  readonly resource: ClusterResource;
  readonly top: ClusterResource;
  readonly reason: keyof typeof REASONS;
};

const REASONS = {
  stopped: 'is not running',
  unpromoted: 'has no promoted instance',
  starting: 'is still starting',
  failed: 'has failed',
  unknown: 'may be running on a node in safe mode',
  lost: 'was running on a node that is not responding',
};

export function downServiceText({ id, reason }: Pick<DownService, 'id' | 'reason'>): string {
  return `${id} ${REASONS[reason]}`;
}

/**
 * Returns the services that are wanted but not provided, in the order of the configuration. One healthy instance
 * provides the service of a clone. `silentNodes` have stopped responding, but are still members according to the CIB.
 */
export function downServices(
  cluster: Cluster,
  silentNodes: readonly string[] = [],
): readonly DownService[] {
  let isIntended: ReturnType<typeof intendedStops> | undefined;
  return cluster.resources.flatMap((top) =>
    [...instancesByService(top)].flatMap(([id, instances]) => {
      const [resource] = instances;
      const tasks: readonly ServiceTask[] = topAncestorOf(resource).isPromotable
        ? ['start', 'promote']
        : ['start'];
      for (const task of tasks) {
        const reason = outageOf(instances, task, silentNodes);
        if (reason === undefined) continue;
        isIntended ??= intendedStops(cluster);
        return isIntended(resource, task)
          ? []
          : [{ id, resource, top, reason: qualified(cluster, resource, reason) }];
      }
      return [];
    }),
  );
}

/** A resource that seems stopped may run on a member that has not probed it, unless it has failed somewhere. */
function qualified(
  { nodes, failures }: Cluster,
  { agent, xmlId }: ClusterResource,
  reason: DownService['reason'],
): DownService['reason'] {
  const isUnknown =
    (reason === 'stopped' || reason === 'unpromoted') &&
    agent?.class !== 'stonith' &&
    nodes.some(isUnprobedMember) &&
    !failures.some(({ resource }) => resource.xmlId === xmlId);
  return isUnknown ? 'unknown' : reason;
}

type Instances = [ClusterResource, ...ClusterResource[]];

function instancesByService(top: ClusterResource): ReadonlyMap<string, Instances> {
  const services = new Map<string, Instances>();
  for (const part of servingParts(top)) {
    const id = top.variant === 'bundle' && top.innerClone === undefined ? top.id : part.xmlId;
    const known = services.get(id);
    if (known !== undefined) known.push(part);
    else if (!part.isRemoved) services.set(id, [part]);
  }
  return services;
}

function outageOf(
  instances: Instances,
  task: ServiceTask,
  silentNodes: readonly string[],
): DownService['reason'] | undefined {
  const inRole = instances.filter(
    ({ active, role }) => active.length > 0 && (task === 'start' || role === 'Promoted'),
  );
  if (inRole.length === 0) return task === 'start' ? 'stopped' : 'unpromoted';
  // A node that leaves cleanly does not stop its unmanaged resources.
  const reachable = inRole.filter(({ active, isManaged }) =>
    active.some(
      ({ name, isOnline, isUnclean }) =>
        (isOnline || (!isManaged && !isUnclean)) && !silentNodes.includes(name),
    ),
  );
  if (reachable.length === 0) return 'lost';
  const healthy = reachable.filter(({ isFailed }) => !isFailed);
  if (healthy.length === 0) return 'failed';
  return healthy.every(({ pending }) => pending?.task === task) ? 'starting' : undefined;
}
