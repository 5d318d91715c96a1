/**
 * Recovers a service whose check has failed: all of its programs are stopped, and it avoids that node.
 *
 * A ban is needed to overcome stickiness and preferences, but the node stays eligible. Only the assignment shows whether
 * the service has another node, and which other services it would take along, so the assignment is repeated without a
 * ban that does more harm than a restart in place.
 */
import { isGuestAgent, isTimerAgent, MINUS_INFINITY } from '@holdfast/base';
import {
  addNodeScore,
  addStopFinding,
  type CheckFailure,
  checkFailures,
  type Cluster,
  type ClusterResource,
  isProgram,
  movedResource,
  needsStorage,
  placementPreferences,
  primitivesOf,
  rawFailCount,
  resourceStatusTargetRole,
  retriableFailureBans,
  tiedResources,
  topAncestorOf,
} from '@holdfast/status';
import type { SchedulerWork } from '../work/work.ts';

type CheckBan = CheckFailure & { readonly key: string; readonly banned: ClusterResource };

/** Call this before the findings of the status become actions. */
export function stopUnrecoveredPrograms({ cluster, briefStops }: SchedulerWork): void {
  for (const { resource, node, entry, unrecovered } of checkFailures(cluster)) {
    const isBrief = !isGuestAgent(resource.agent) && !needsStorage(cluster, resource);
    for (const program of unrecovered) {
      if (isBrief) briefStops.add(program);
      if (program.mustStop || !program.isManaged) continue;
      program.isFailed = true;
      program.mustStop = true;
      addStopFinding(cluster, program, node, entry);
    }
  }
}

/**
 * Returns the bans, except for those whose key is in `waived`. The latest failure comes last. Once its ban is
 * waived, those of tied resources get new keys and apply again, so that a preference cannot turn a restart in place into a move.
 */
export function findCheckBans(cluster: Cluster, waived: readonly string[]): readonly CheckBan[] {
  const failures = checkFailures(cluster)
    .filter((failure) => failure.recovery !== 'count' && !isMovedBack(cluster, failure))
    .sort(
      (a, b) =>
        Math.sign(a.unrecovered.length) - Math.sign(b.unrecovered.length) ||
        a.entry.lastRcChange - b.entry.lastRcChange,
    );
  return failures.flatMap((failure) => {
    const { resource, node } = failure;
    const tied = tiedResources(cluster)(resource);
    const last =
      failures.findLast((each) => tied.includes(topAncestorOf(each.resource))) ?? failure;
    const lastKey = `check ${last.resource.xmlId} ${last.node.name}`;
    const key =
      last === failure
        ? lastKey
        : `check ${resource.xmlId} ${node.name} ${waived.includes(lastKey)}`;
    const banned = movedResource(cluster, resource);
    return banned === undefined || waived.includes(key) ? [] : { ...failure, key, banned };
  });
}

export function applyCheckBans(bans: readonly CheckBan[]): void {
  for (const { banned, node, entry } of bans)
    addNodeScore(banned, node, MINUS_INFINITY, { kind: 'operation', entry });
}

/** Returns the key of the next ban to waive after an assignment, if there is one. */
export function harmfulCheckBan(cluster: Cluster, bans: readonly CheckBan[]): string | undefined {
  return bans.find((ban) => {
    const tied = tiedResources(cluster)(ban.resource).flatMap(primitivesOf);
    if (tied.some((part) => isLeftWithoutNode(ban, part)))
      return ban.recovery !== 'move' || !awaitsRetry(cluster, ban, tied);
    return ban.recovery !== 'move' && tied.some((part) => isDisturbed(ban, part));
  })?.key;
}

/** An administrator's move overrides the ban, unless it was requested before the check failed. */
function isMovedBack(cluster: Cluster, { resource, node, entry }: CheckFailure): boolean {
  return cluster.cib.configuration.constraints.some(
    (each) =>
      each.kind === 'location' &&
      (each.manual?.at ?? 0) > entry.lastRcChange * 1000 &&
      placementPreferences(cluster, each).some(
        ({ resource: moved, location }) =>
          (location.scores.get(node) ?? 0) > 0 &&
          tiedResources(cluster)(resource).includes(topAncestorOf(moved)),
      ),
  );
}

function isLeftWithoutNode({ resource, banned }: CheckBan, part: ClusterResource): boolean {
  if (part.assigned !== undefined || resourceStatusTargetRole(part) === 'Stopped') return false;
  if (topAncestorOf(part).variant === 'clone') return false;
  return part.active.length > 0 || part === resource || part === banned;
}

/** Returns true if `failure-retry` will clear another node once the service has stopped, and has not tried it since. */
function awaitsRetry(
  cluster: Cluster,
  { node, entry }: CheckBan,
  tied: readonly ClusterResource[],
): boolean {
  return retriableFailureBans(cluster).some((ban) => {
    const part = tied.find(
      ({ xmlId, assigned }) => xmlId === ban.resource && assigned === undefined,
    );
    const other = cluster.nodeByName.get(ban.node.toLowerCase());
    if (ban.isNotInstalled || part === undefined || other === undefined || other === node)
      return false;
    const { last } = rawFailCount(part, other);
    return last > 0 && last < entry.lastRcChange;
  });
}

/** Returns true if the move takes along a healthy program that does not follow the service's own in its group. */
function isDisturbed({ resource, node }: CheckBan, part: ClusterResource): boolean {
  if (!isProgram(part) || part.isFailed || topAncestorOf(part).variant === 'clone') return false;
  // A timer has no clients, and its next run takes place on the new node.
  if (isTimerAgent(part.agent)) return false;
  const members = resource.parent?.children ?? [];
  const isLater = members.indexOf(part) > members.indexOf(resource);
  return !isLater && part.active.includes(node) && part.assigned?.node !== node;
}
