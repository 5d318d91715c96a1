/** Summarizes the transition with one line for each affected resource (B8.5). */
import {
  type ResourceStatusRole,
  type ClusterNode,
  type ClusterResource,
  currentNode,
  resourceStatusRoleRank,
} from '@holdfast/status';
import type { ScheduledAction } from '../work/action.ts';
import { findScheduledOperation } from '../work/action-index.ts';
import { findActionByKey } from '../work/find.ts';
import type { SchedulerWork } from '../work/work.ts';

export type SummaryLine =
  | {
      readonly kind: 'fence';
      readonly op: string;
      readonly node: string;
      readonly reason: string;
      readonly subjects: readonly string[];
    }
  | {
      readonly kind: 'resource';
      readonly verb: string;
      readonly resource: ClusterResource;
      readonly details: string;
      /** `due to …` followed by the cause, or empty if there is no reason to report. */
      readonly reason: string;
      /** The names of the resources and nodes that the line is about. */
      readonly subjects: readonly string[];
    };

export function summarizeSchedule(work: SchedulerWork): readonly SummaryLine[] {
  const lines: SummaryLine[] = [];
  for (const action of [...work.actions].reverse()) {
    const { task, isOptional, reason, node } = action;
    if (task !== 'stonith' || isOptional || reason === undefined || node === undefined) continue;
    const launcher = node.kind === 'guest' ? node.connection?.launcher : undefined;
    const name = launcher === undefined ? node.name : `${node.name} (resource: ${launcher.id})`;
    const subjects = launcher === undefined ? [node.name] : [node.name, launcher.xmlId];
    const op = action.meta.get('stonith_action') ?? '';
    lines.push({ kind: 'fence', op, node: name, reason, subjects });
  }
  for (const resource of work.cluster.resources) addLines(work, resource, lines);
  return lines;
}

function addLines(work: SchedulerWork, resource: ClusterResource, lines: SummaryLine[]): void {
  if (resource.variant === 'primitive') {
    addPrimitive(work, resource, lines);
    return;
  }
  if (resource.variant !== 'bundle') {
    for (const child of resource.children) addLines(work, child, lines);
    return;
  }
  for (const { ip, container, connection, inner } of resource.replicas) {
    for (const part of [ip, container, connection, inner]) {
      if (part !== undefined) addLines(work, part, lines);
    }
  }
}

type Case = {
  readonly resource: ClusterResource;
  readonly role: ResourceStatusRole;
  readonly nextRole: ResourceStatusRole;
  readonly current: ClusterNode | undefined;
  readonly dest: ClusterNode | undefined;
  readonly start: ScheduledAction | undefined;
  readonly stop: ScheduledAction | undefined;
  readonly promote: ScheduledAction | undefined;
  readonly demote: ScheduledAction | undefined;
};

function addPrimitive(work: SchedulerWork, resource: ClusterResource, lines: SummaryLine[]): void {
  const isActive = resource.active.length > 0;
  if (resource.isRemoved && !isActive) return;
  const current = isActive ? currentNode(resource) : undefined;
  const dest = resource.assigned?.node;
  const role = isActive && resource.role === 'Stopped' ? 'Started' : resource.role;
  if (!resource.isManaged || (current === undefined && dest === undefined)) return;
  const find = (task: string, node: ClusterNode | undefined) =>
    actionOf(work, resource, task, node);
  const start = find('start', dest);
  let stop = find('stop', start?.isRunnable === true ? current : undefined);
  if (stop === undefined && resource.stopsUnexpected) stop = find('stop', undefined);
  const found: Case = {
    resource,
    role,
    nextRole: resource.nextRole,
    current,
    dest,
    start,
    stop,
    promote: find('promote', dest),
    demote: find('demote', dest),
  };
  lines.push(...(role === resource.nextRole ? sameRole(work, found) : otherRole(work, found)));
}

/** Finds the action for a task. A task that was never referenced has no action. */
function actionOf(
  work: SchedulerWork,
  resource: ClusterResource,
  task: string,
  node: ClusterNode | undefined,
): ScheduledAction | undefined {
  const operation = findScheduledOperation(resource, task);
  return operation === undefined ? undefined : findActionByKey(work, resource, operation.key, node);
}

type Line = {
  readonly verb: string;
  readonly origin: ClusterNode | undefined;
  readonly destination: ClusterNode | undefined;
  readonly action: ScheduledAction | undefined;
  readonly because?: ScheduledAction | undefined;
};

function sameRole(work: SchedulerWork, found: Case): readonly SummaryLine[] {
  const { resource, current, dest, start, stop, promote, demote } = found;
  const migrate = actionOf(work, resource, 'migrate_from', dest);
  if (migrate?.isRunnable === true && current !== undefined && !migrate.isOptional) {
    return one(found, { verb: 'Migrate', origin: current, destination: dest, action: start });
  }
  if (resource.isReloading) {
    return one(found, { verb: 'Reload', origin: current, destination: dest, action: start });
  }
  if (start === undefined || start.isOptional) {
    const isAgain = demote?.isOptional === false && promote?.isOptional === false;
    if (!isAgain) return [];
    return one(found, {
      verb: 'Re-promote',
      origin: current,
      destination: dest,
      action: promote,
      because: demote,
    });
  }
  if (!start.isRunnable) {
    const because = stop?.reason === undefined ? start : stop;
    return one(found, {
      verb: 'Stop',
      origin: current,
      destination: undefined,
      action: stop,
      because,
    });
  }
  if (current !== dest) {
    const verb = resource.isFailed ? 'Recover' : 'Move';
    return one(found, { verb, origin: current, destination: dest, action: stop });
  }
  if (resource.isFailed) {
    return one(found, { verb: 'Recover', origin: current, destination: undefined, action: stop });
  }
  return one(found, { verb: 'Restart', origin: current, destination: dest, action: start });
}

function otherRole(work: SchedulerWork, found: Case): readonly SummaryLine[] {
  const { resource, nextRole, current, dest, start, stop } = found;
  const isBlockedStart = start !== undefined && !start.isRunnable;
  if (stop !== undefined && (nextRole === 'Stopped' || isBlockedStart)) return stops(work, found);
  const both = { origin: current, destination: dest };
  if (stop !== undefined && resource.isFailed && resource.mustStop) {
    return one(found, { verb: 'Recover', ...both, action: stop, because: start });
  }
  const isMoving =
    current !== undefined &&
    dest !== undefined &&
    current !== dest &&
    resourceStatusRoleRank(nextRole) > 1;
  if (isMoving) return one(found, { verb: 'Move', ...both, action: stop });
  if (resource.isReloading) return one(found, { verb: 'Reload', ...both, action: start });
  if (stop?.isOptional === false) return one(found, { verb: 'Restart', ...both, action: start });
  return roleChange(found, both);
}

function roleChange(
  found: Case,
  both: Pick<Line, 'origin' | 'destination'>,
): readonly SummaryLine[] {
  const { role, nextRole, start, promote, demote } = found;
  if (role === 'Promoted') return one(found, { verb: 'Demote', ...both, action: demote });
  if (nextRole === 'Promoted') return one(found, { verb: 'Promote', ...both, action: promote });
  if (role === 'Stopped' && resourceStatusRoleRank(nextRole) > resourceStatusRoleRank('Stopped')) {
    return one(found, { verb: 'Start', ...both, action: start });
  }
  return [];
}

function stops(work: SchedulerWork, found: Case): readonly SummaryLine[] {
  const { resource, start } = found;
  return resource.active.flatMap((node) => {
    const action = actionOf(work, resource, 'stop', node);
    const because = action?.reason === undefined ? start : action;
    return one(found, { verb: 'Stop', origin: node, destination: undefined, action, because });
  });
}

function one(found: Case, line: Line): readonly SummaryLine[] {
  const { resource } = found;
  const { verb, origin, destination, action, because } = line;
  const source = because ?? action;
  const names = [resource.xmlId, origin?.name, destination?.name, source?.reasonResource?.xmlId];
  return [
    {
      kind: 'resource',
      verb,
      resource,
      details: detailsOf(found, origin, destination),
      reason: reasonOf(source, action),
      subjects: names.filter((name) => name !== undefined),
    },
  ];
}

function reasonOf(
  source: ScheduledAction | undefined,
  action: ScheduledAction | undefined,
): string {
  const isBlocked = action !== undefined && !action.isRunnable;
  if (source?.reason !== undefined)
    return `due to ${source.reason}${isBlocked ? ' (blocked)' : ''}`;
  return isBlocked ? 'blocked' : '';
}

function detailsOf(
  { role, nextRole }: Case,
  origin: ClusterNode | undefined,
  destination: ClusterNode | undefined,
): string {
  const needsRole =
    resourceStatusRoleRank(role) > resourceStatusRoleRank('Started') ||
    resourceStatusRoleRank(nextRole) > resourceStatusRoleRank('Unpromoted');
  const words = (...parts: readonly (string | undefined)[]): string =>
    parts.filter((part) => part !== undefined).join(' ');
  const shownRole = needsRole ? role : undefined;
  if (origin === undefined) {
    return needsRole ? words(role, '->', nextRole, destination?.name) : words(destination?.name);
  }
  if (destination === undefined) return words(shownRole, origin.name);
  const isSameRole = role === nextRole;
  const isSameHost = origin === destination;
  if (isSameRole && isSameHost) return words(shownRole, origin.name);
  if (isSameRole) return words(origin.name, '->', destination.name, shownRole);
  if (isSameHost) {
    return needsRole ? words(role, '->', nextRole, origin.name) : words(origin.name);
  }
  return needsRole
    ? words(role, origin.name, '->', nextRole, destination.name)
    : words(origin.name, '->', destination.name);
}
