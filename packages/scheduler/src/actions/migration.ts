/** Live migration: two actions that replace stop and start as long as migration remains possible (B1.10). */
import type { ClusterNode, ClusterResource } from '@holdfast/status';
import { usesRemoteAgent } from '@holdfast/status';
import { orderWithin } from '../constraints/deferred.ts';
import { type ScheduledAction, addActionMeta } from '../work/action.ts';
import { FIRST_ELSE_THEN, FIRST_MIGRATES_THEN, FIRST_BEFORE_THEN } from '../work/relation.ts';
import { scheduleAction } from '../work/request.ts';
import type { SchedulerWork } from '../work/work.ts';

/** Returns true if the resource can live-migrate between these nodes (B1.10.1). */
export function mayMigrate(
  resource: ClusterResource,
  from: ClusterNode | undefined,
  to: ClusterNode | undefined,
): boolean {
  return (
    resource.isMigratable &&
    resource.isManaged &&
    !resource.isFailed &&
    !resource.isStartPending &&
    from?.isUnclean === false &&
    to?.isUnclean === false
  );
}

export function createMigration(
  work: SchedulerWork,
  resource: ClusterResource,
  from: ClusterNode,
  to: ClusterNode,
): void {
  const isPartial = resource.partialTarget !== undefined;
  const start = scheduleAction(work, { resource, task: 'start', node: to, requiredBy: undefined });
  const stop = scheduleAction(work, { resource, task: 'stop', node: from, requiredBy: undefined });
  start.isPseudo = true;
  start.isMigratable = true;
  stop.isMigratable = true;
  const ends = (action: ScheduledAction): void => {
    addActionMeta(action, 'migrate_source', from.name);
    addActionMeta(action, 'migrate_target', to.name);
  };
  if (!isPartial) {
    const away = scheduleAction(work, {
      resource,
      task: 'migrate_to',
      node: from,
      requiredBy: undefined,
    });
    away.isMigratable = true;
    away.needs = start.needs;
    ends(away);
    if (!usesRemoteAgent(resource)) addActionMeta(away, 'record-pending', 'true');
    orderWithin(work, resource, 'monitor', 'migrate_to', FIRST_BEFORE_THEN);
  } else {
    orderWithin(work, resource, 'monitor', 'migrate_from', FIRST_BEFORE_THEN);
  }
  const here = scheduleAction(work, {
    resource,
    task: 'migrate_from',
    node: to,
    requiredBy: undefined,
  });
  here.isMigratable = true;
  if (isPartial) here.needs = start.needs;
  ends(here);
  orderWithin(
    work,
    resource,
    'migrate_to',
    'migrate_from',
    FIRST_BEFORE_THEN | FIRST_MIGRATES_THEN,
  );
  orderWithin(work, resource, 'migrate_from', 'stop', FIRST_BEFORE_THEN | FIRST_MIGRATES_THEN);
  orderWithin(
    work,
    resource,
    'migrate_from',
    'start',
    FIRST_BEFORE_THEN | FIRST_MIGRATES_THEN | FIRST_ELSE_THEN,
  );
}
