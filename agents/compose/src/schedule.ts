/** Decides when each container is started. All functions are pure. */
import type { ServiceDependency } from '@holdfast/compose';
import { isActive } from './containers.ts';
import { type Member, restartTime } from './history.ts';

/** Returns the time of the container's next start, or undefined if none is planned. */
export function startTime(member: Member, members: readonly Member[]): number | undefined {
  const { container, condition, history, service } = member;
  if (condition === 'suspended') return undefined;
  const owner = members.find((each) => each.container.id === container.networkOwner);
  if (owner !== undefined && !isActive(owner.container)) return undefined;
  if (member.isCutOff) return 0;
  if (condition !== 'waiting') return restartTime(member, history);
  return service.dependencies.every((each) => isMet(each, member, members)) ? 0 : undefined;
}

export function dueMembers(members: readonly Member[], now: number): readonly Member[] {
  return members.filter((each) => (startTime(each, members) ?? Infinity) <= now);
}

/** Returns the containers that this one depends on, directly or through others. */
export function neededBy(member: Member, members: readonly Member[]): readonly Member[] {
  const found = new Set([member]);
  for (const { service } of found)
    for (const dependency of service.dependencies)
      for (const each of membersOf(dependency, members)) found.add(each);
  return [...found].slice(1);
}

/** Returns true if the container waits for another one that will not be restarted. */
export function isBlocked(member: Member, members: readonly Member[]): boolean {
  return (
    member.condition === 'waiting' &&
    member.service.dependencies
      .filter((each) => !isMet(each, member, members))
      .flatMap((each) => membersOf(each, members))
      .some((each) => each.condition === 'ended' || isBlocked(each, members))
  );
}

function membersOf({ service }: ServiceDependency, members: readonly Member[]): readonly Member[] {
  return members.filter(({ container }) => container.service === service);
}

function isMet(
  dependency: ServiceDependency,
  dependent: Member,
  members: readonly Member[],
): boolean {
  return membersOf(dependency, members).every(({ condition, container }) => {
    const isDown = condition === 'failing' || condition === 'ended';
    if (isDown && !dependency.isRequired) return true;
    if (dependency.condition === 'service_completed_successfully') return condition === 'finished';
    if (dependency.condition !== 'service_healthy') return condition !== 'waiting';
    // At boot, Docker starts such a container regardless of its dependencies.
    if (isDown) return dependent.service.restart.when === 'always';
    return isActive(container) && container.health !== 'starting';
  });
}
