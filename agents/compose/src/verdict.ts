/** Decides whether the project as a whole has started, and whether it can run on this node. All functions are pure. */
import { isActive } from './containers.ts';
import { type Condition, isServer, type Member, runMs, STEADY_MS, WARM_UP_MS } from './history.ts';
import type { Recovery } from './record.ts';
import { isBlocked, neededBy, startTime } from './schedule.ts';

export type StartVerdict =
  | { readonly kind: 'started' }
  /** If the start runs out of time, it fails only if there is a culprit. */
  | { readonly kind: 'pending'; readonly culprit: Member | undefined }
  | { readonly kind: 'failed'; readonly culprit: Member };

export const DOWN_MS_MAX = 30_000;
const START_ATTEMPTS = 4;
const RECOVERY_PAUSE_MS = 24 * 60 * 60_000;

/** `suspects` are the services for which the monitor has just failed. If they fail again, the project must move. */
export function judgeStart(
  members: readonly Member[],
  suspects: readonly string[],
  now: number,
): StartVerdict {
  const suspected = members.filter(({ container }) => suspects.includes(container.service));
  const culprit = suspected.find(hasGivenUp) ?? findObstacle(members);
  if (culprit !== undefined) return { kind: 'failed', culprit };
  const unproven = suspected.find(
    ({ condition, history }) => condition !== 'working' || runMs(history, now) < STEADY_MS,
  );
  if (unproven !== undefined) return { kind: 'pending', culprit: unproven };
  const working = those(members, 'working').filter((each) => !isAwaited(each, members));
  const unfinished = members.filter((each) => isUnfinished(each, members));
  if (working.length === 0)
    return {
      kind: 'pending',
      culprit: those(members, 'failing', 'ended')[0] ?? unfinished[0] ?? members[0],
    };
  const needed = those(unfinished, 'waiting').flatMap((each) => neededBy(each, members));
  // The monitor continues with the rest, so a slow sidecar does not delay the resources that follow.
  const isServing = working.some(
    (each) =>
      isServer(each, each.history) &&
      !needed.includes(each) &&
      runMs(each.history, now) >= STEADY_MS,
  );
  return unfinished.length === 0 || isServing
    ? { kind: 'started' }
    : { kind: 'pending', culprit: undefined };
}

/** Returns true if no container runs, none will be restarted, and no user is expected to start one. */
export function isExtinct(members: readonly Member[]): boolean {
  return members.every(
    (each) =>
      !isActive(each.container) &&
      each.condition !== 'suspended' &&
      startTime(each, members) === undefined,
  );
}

/**
 * Returns the containers because of which a project without a service check cannot run here.
 *
 * If some of the project still works, the failing container may be a sidecar whose cause every node shares. That case
 * therefore gets one recovery a day.
 */
export function findCulprits(
  members: readonly Member[],
  last: Recovery | undefined,
  now: number,
): readonly Member[] {
  const servers = members.filter((each) => isServer(each, each.history));
  // A database that a backup has stopped, or that is in crash recovery, explains the failures of its clients.
  if (those(servers.length > 0 ? servers : members, 'suspended', 'starting').length > 0) return [];
  const down = members.filter(
    ({ history: { downSince = now, hasWorked } }) =>
      now - downSince >= (hasWorked === true ? DOWN_MS_MAX : WARM_UP_MS),
  );
  if (those(members, 'working', 'starting', 'resting', 'suspended').length === 0) return down;
  const published = servers.filter(({ service }) => service.hasPorts);
  const entrances = published.length > 0 ? published : servers;
  const isServing = those(entrances, 'working').length > 0;
  if (!isServing && entrances.some((each) => down.includes(each)))
    return down.filter((each) => entrances.includes(each));
  if (last !== undefined && now - last.at < RECOVERY_PAUSE_MS) return [];
  return down.filter((each) =>
    each.history.hasWorked === true ? servers.includes(each) : !isServing && !each.service.isJob,
  );
}

function those(members: readonly Member[], ...conditions: readonly Condition[]): readonly Member[] {
  return members.filter(({ condition }) => conditions.includes(condition));
}

/** Returns the container that leaves the start nothing to wait for. */
function findObstacle(members: readonly Member[]): Member | undefined {
  const blocked = members.filter((each) => isBlocked(each, members));
  const needed = blocked.flatMap((each) => neededBy(each, members));
  const rest = members.filter((each) => !blocked.includes(each) && !needed.includes(each));
  const isHopeless = rest.every(
    (each) => hasGivenUp(each) || each.condition === 'finished' || each.condition === 'waiting',
  );
  if (
    !isHopeless ||
    rest.some((each) => each.condition === 'waiting' && startTime(each, members) === 0)
  )
    return undefined;
  return those(needed, 'ended')[0] ?? rest.find(hasGivenUp) ?? those(rest, 'finished')[0];
}

function hasGivenUp({ condition, container, history }: Member): boolean {
  const attempts = Math.max(history.crashes, history.shortRuns);
  return (
    condition === 'ended' ||
    (!isActive(container) && attempts >= START_ATTEMPTS && condition !== 'finished')
  );
}

function isUnfinished(member: Member, members: readonly Member[]): boolean {
  const { condition, history } = member;
  if (condition === 'waiting') return !isBlocked(member, members);
  if (condition === 'failing') return history.crashes > 0 && history.crashes < START_ATTEMPTS;
  return condition === 'starting';
}

/** Returns true for a job whose end another container waits for. */
function isAwaited(member: Member, members: readonly Member[]): boolean {
  return (
    member.service.isJob &&
    those(members, 'waiting').some((each) => neededBy(each, members).includes(member))
  );
}
