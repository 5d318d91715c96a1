/** Describes the containers that need attention. All functions are pure. */
import type { Warning } from '@holdfast/agent';
import { CONTAINER_WARNINGS } from '@holdfast/compose';
import { isActive } from './containers.ts';
import { isServer, type Member } from './history.ts';
import type { ProjectRecord } from './record.ts';
import { neededBy } from './schedule.ts';

const LISTED_MAX = 3;

/** Returns one warning for each code. None of them keeps the standby from taking over. */
export function containerWarnings(
  members: readonly Member[],
  record: ProjectRecord,
): readonly Warning[] {
  const named = (text: string) => (member: Member) => `container ${member.container.name} ${text}`;
  const groups: readonly (readonly [string, readonly string[]])[] = [
    [CONTAINER_WARNINGS.suspended, members.filter(isSuspended).map(describeMember)],
    [CONTAINER_WARNINGS.failed, members.filter(hasFailed).map(describeMember)],
    [
      CONTAINER_WARNINGS.starting,
      members.filter((each) => isComingUp(each, members)).map(named('is starting')),
    ],
    [
      'job-ended',
      members
        .filter((each) => hasOutlastedStart(each, members, record))
        .map(
          named(
            'has ended since the start, and is not restarted because it counts as a job; set restart: always if it must keep running, or await it with service_completed_successfully',
          ),
        ),
    ],
  ];
  return groups
    .filter(([, texts]) => texts.length > 0)
    .map(([code, texts]) => ({ code, message: listed(texts), harmless: true }));
}

export function describeMember(member: Member): string {
  return `container ${member.container.name} ${describeCondition(member)}`;
}

function describeCondition(member: Member): string {
  const { container, condition, history } = member;
  const { status, health } = container;
  if (status === 'removed') return 'was removed';
  if (condition === 'suspended')
    return `was ${status === 'paused' ? 'paused' : 'stopped'} by hand, and stays so until it is resumed or the resource is restarted`;
  if (isActive(container) && !member.hasProcess) return 'has no process';
  if (isActive(container) && health === 'unhealthy') return 'is unhealthy';
  if (history.error !== undefined) return `could not be started: ${history.error}`;
  if (history.exitCode !== undefined) return describeExit(member, history.exitCode);
  return condition === 'waiting'
    ? 'is waiting for its dependencies'
    : 'did not become healthy in time';
}

/** The text is the same throughout a crash loop, so that the cluster does not publish it again for each attempt. */
function describeExit({ condition, history }: Member, exitCode: number): string {
  const text = `exited with status ${exitCode}`;
  if (condition === 'ended') return `${text}, and its restart policy does not restart it`;
  return Math.max(history.crashes, history.shortRuns) > 1 ? `${text}, and keeps exiting` : text;
}

function isSuspended({ condition }: Member): boolean {
  return condition === 'suspended';
}

function hasFailed({ condition, history }: Member): boolean {
  return (
    condition === 'ended' ||
    condition === 'failing' ||
    (history.crashes > 0 && condition !== 'finished')
  );
}

/** This warning postpones a recovery, so the routine restart of a worker must not cause it. */
function isComingUp(member: Member, members: readonly Member[]): boolean {
  const { condition, container, history } = member;
  if (condition === 'waiting') return !neededBy(member, members).some(hasFailed);
  if (condition !== 'starting' || history.crashes > 1) return false;
  if (isServer(member, history))
    return container.health === 'starting' || history.isListening !== true;
  return container.health === 'starting' && history.restarts === 0;
}

/** A job that outlasted the start may really be a worker. */
function hasOutlastedStart(
  member: Member,
  members: readonly Member[],
  { containers }: ProjectRecord,
): boolean {
  return (
    member.condition === 'finished' &&
    containers.some((each) => each.id === member.container.id && isActive(each)) &&
    !members.some((each) => neededBy(each, members).includes(member))
  );
}

function listed(texts: readonly string[]): string {
  const further = texts.length > LISTED_MAX ? [`and ${texts.length - LISTED_MAX} more`] : [];
  return [...texts.slice(0, LISTED_MAX), ...further].join('; ');
}
