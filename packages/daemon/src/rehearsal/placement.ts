/** Describes where the top-level resources run, so that a rehearsal can move them and put them back. */
import { listOf } from '@holdfast/base';
import { runningServices } from '@holdfast/readiness';
import {
  type Cluster,
  failedOperationText,
  hotStandbys,
  isDegraded,
  needsFailover,
  topAncestorOf,
} from '@holdfast/status';
import { handoverObstacle } from './migration.ts';

export type Placement = {
  readonly resource: string;
  readonly task: 'start' | 'promote';
  readonly nodes: readonly string[];
  /** The number of active primitives, which is lower while a group is only partly started. */
  readonly count: number;
};

type Role = Pick<Placement, 'resource' | 'task'>;

export type ClusterSituation = {
  readonly placements: readonly Placement[];
  readonly nodes: readonly string[];
  /** The nodes that can run resources. */
  readonly available: readonly string[];
  /** The failed operations, by a key that differs for each occurrence. */
  readonly failures: ReadonlyMap<string, { readonly node: string; readonly text: string }>;
  /** The reason why a move would now restart a guest that normally migrates. */
  readonly handoverObstacle?: string | undefined;
  /** The top-level resources that hold the addresses of hot standbys. */
  readonly hotAddresses?: readonly string[];
};

export function readSituation(cluster: Cluster): ClusterSituation {
  const placements = new Map<string, Placement>();
  for (const { resource: primitive, task, nodes } of runningServices(cluster).values()) {
    if (primitive.pending?.task === task) continue;
    const { xmlId: resource } = topAncestorOf(primitive);
    const known = placements.get(`${task} ${resource}`) ?? { nodes: [], count: 0 };
    placements.set(`${task} ${resource}`, {
      resource,
      task,
      nodes: [...new Set([...known.nodes, ...nodes])].sort(),
      count: known.count + nodes.length,
    });
  }
  return {
    placements: [...placements.values()],
    nodes: cluster.nodes.map(({ name }) => name),
    available: cluster.nodes
      .filter((node) => node.isOnline && !node.isUnclean && !node.isStandby && !node.isLeaving)
      .map(({ name }) => name),
    handoverObstacle: handoverObstacle(cluster),
    hotAddresses: hotStandbys(cluster).flatMap(({ addresses }) =>
      addresses.map((each) => topAncestorOf(each).xmlId),
    ),
    failures: new Map(
      cluster.failures
        .filter(({ resource, entry }) => needsFailover(resource) && !isDegraded(entry))
        .map(({ resource: { xmlId }, node: { name }, entry }) => [
          `${xmlId} ${name} ${entry.callId} ${entry.lastRcChange}`,
          { node: name, text: `${xmlId} failed on ${name}: ${failedOperationText(entry)}` },
        ]),
    ),
  };
}

export function placementOf(placements: readonly Placement[], { resource, task }: Role): Placement {
  const found = placements.find((each) => each.resource === resource && each.task === task);
  return found ?? { resource, task, nodes: [], count: 0 };
}

/** Returns those of `homes` whose resource runs elsewhere or incompletely. One instance of a clone is enough. */
export function displaced(
  homes: readonly Placement[],
  now: readonly Placement[],
): readonly Placement[] {
  return homes.filter((home) => {
    const { nodes, count } = placementOf(now, home);
    const isIncomplete = count < home.count / home.nodes.length;
    return isIncomplete || nodes.some((node) => !home.nodes.includes(node));
  });
}

export function resourceList(roles: readonly Role[]): string {
  return listOf([...new Set(roles.map(({ resource }) => resource))]);
}
