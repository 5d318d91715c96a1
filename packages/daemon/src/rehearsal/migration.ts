/** What a rehearsal must know about the resources that migrate live, and about guests that have to boot. */
import { handoverAttribute, isGuestAgent } from '@holdfast/base';
import { migrationObstacles, parseBoolean } from '@holdfast/cib';
import type { RehearsalRequest, RehearsalRound } from '@holdfast/ipc';
import {
  type Cluster,
  type ClusterResource,
  hasAvailableNodeStatus,
  instanceParameters,
  operationTimeoutMs,
  primitivesOf,
  topAncestorOf,
  withNeededResources,
} from '@holdfast/status';

/** Returns the top-level resources that move without an interruption, including the volumes that are handed over. */
export function liveResources(cluster: Cluster): readonly string[] {
  const parts = liveParts(cluster);
  return [
    ...cluster.resources.filter((top) => primitivesOf(top).every((each) => parts.includes(each))),
    ...volumesOf(cluster, parts).map(topAncestorOf),
  ].map(({ xmlId }) => xmlId);
}

/** Returns the reason why a resource that normally migrates would now stay, or be stopped and started. */
export function migrationObstacle(cluster: Cluster): string | undefined {
  const parts = liveParts(cluster);
  const { xmlId: stuck } =
    parts.find(({ canceledMigration }) => canceledMigration !== undefined) ?? {};
  if (stuck !== undefined)
    return `the last migration of ${stuck} was canceled; see crm status, and then run crm resource cleanup ${stuck}`;
  return handoverObstacle(cluster);
}

/** A node that has just rejoined needs some time before its volumes can be handed over. */
export function handoverObstacle(cluster: Cluster): string | undefined {
  for (const { xmlId, active } of volumesOf(cluster, liveParts(cluster))) {
    const node = active.find(
      (each) => hasAvailableNodeStatus(each) && !each.attributes.has(handoverAttribute(xmlId)),
    );
    if (node !== undefined)
      return `${xmlId} does not allow a live migration on ${node.name} now, so a move would restart its guest; see crm volume status`;
  }
  return undefined;
}

/** Extends the limits by the time that the configuration allows for migrations and boots. */
export function withGuestTimes(
  request: RehearsalRequest,
  cluster: Cluster,
  rounds: readonly RehearsalRound[],
): RehearsalRequest {
  const ids = rounds.flatMap(({ moves }) => moves.map(({ resource }) => resource));
  const moving = cluster.resources.filter(({ xmlId }) => ids.includes(xmlId)).flatMap(primitivesOf);
  const live = liveParts(cluster);
  const migrationMs = moving
    .filter((each) => live.includes(each))
    .reduce((sum, each) => sum + operationTimeoutMs(cluster, each, 'migrate_to', 0), 0);
  const bootsMs = moving
    .filter((each) => isGuestAgent(each.agent) && !live.includes(each))
    .map((each) => operationTimeoutMs(cluster, each, 'start', 0));
  return {
    ...request,
    timeoutMs: request.timeoutMs + migrationMs,
    checkTimeoutMs: Math.max(request.checkTimeoutMs, ...bootsMs),
  };
}

function liveParts({ resources, cib }: Cluster): readonly ClusterResource[] {
  const parts = resources
    .filter(({ variant }) => variant !== 'clone')
    .flatMap(primitivesOf)
    .filter(({ isMigratable, active }) => isMigratable && active.length > 0);
  if (parts.length === 0) return [];
  const obstacles = migrationObstacles(cib.configuration);
  return parts.filter(({ xmlId }) => !obstacles.has(xmlId));
}

function volumesOf(
  cluster: Cluster,
  parts: readonly ClusterResource[],
): readonly ClusterResource[] {
  if (parts.length === 0) return [];
  return withNeededResources(cluster, parts).filter(
    (each) =>
      each.variant === 'primitive' &&
      parseBoolean(
        instanceParameters(cluster, each, each.active[0]).get('allow_migration') ?? '',
      ) === true,
  );
}
