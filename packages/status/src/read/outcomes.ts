/** Applies a successful or failed operation to the role being determined (A2.7.9, A2.7.10). */
import { MINUS_INFINITY, OCF } from '@holdfast/base';
import type { HistoryEntry } from '@holdfast/cib';
import { isHarderOnFail, type FailedOperationOnFail } from '../model/on-fail.ts';
import {
  type ResourceStatusRole,
  type ClusterResource,
  resourceStatusRoleRank,
} from '../model/resource.ts';
import { addNodeScore, forbidEverywhere } from './allowed-nodes.ts';
import { failedMigrateFrom, failedMigrateTo, succeededMigrateTo } from './migrations.ts';
import {
  activeRole,
  forgetFailures,
  isProbeEntry,
  type HistoryReading,
} from './history-reading.ts';
import { topAncestorOf } from './meta-attributes.ts';
import { staysStopped } from './on-fail.ts';

export function applySuccessfulHistoryEntry(
  reading: HistoryReading,
  entry: HistoryEntry,
  rc: number,
  isMasked: boolean,
): void {
  const { resource } = reading;
  if (rc === OCF.notInstalled || isMasked) {
    resource.role = 'Stopped';
    return;
  }
  if (rc === OCF.notRunning) {
    forgive(reading);
    return;
  }
  switch (entry.task) {
    case 'monitor':
      if (reading.failure?.operationKey === entry.operationKey) forgive(reading);
      atLeastActive(resource);
      return;
    case 'demote':
      resource.role = 'Unpromoted';
      if (reading.onFail === 'demote') forgive(reading);
      return;
    case 'migrate_to':
      succeededMigrateTo(reading, entry);
      return;
    case 'start':
    case 'migrate_from':
    case 'stop':
    case 'promote':
      resource.role = ROLE_AFTER[entry.task];
      forgive(reading);
      return;
    default:
      atLeastActive(resource);
  }
}

const ROLE_AFTER: Readonly<
  Record<'start' | 'migrate_from' | 'stop' | 'promote', ResourceStatusRole>
> = {
  start: 'Started',
  migrate_from: 'Started',
  stop: 'Stopped',
  promote: 'Promoted',
};

function atLeastActive(resource: ClusterResource): void {
  if (resourceStatusRoleRank(resource.role) < resourceStatusRoleRank('Started'))
    resource.role = activeRole(resource);
}

/** Clears earlier failures unless they require an administrator's intervention. */
function forgive(reading: HistoryReading): void {
  switch (reading.onFail) {
    case 'stop':
    case 'ban':
    case 'standby':
    case 'fence':
      return;
    case 'reset-remote':
      if (reading.resource.reconnectMs > 0) return;
      break;
    case 'ignore':
    case 'demote':
    case 'restart':
    case 'restart-container':
    case 'block':
      break;
  }
  forgetFailures(reading);
}

export function applyFailedHistoryEntry(
  reading: HistoryReading,
  entry: HistoryEntry,
  onFail: FailedOperationOnFail,
  rc: number,
): void {
  const { cluster, resource, node } = reading;
  reading.failure = entry;
  reading.unresolved = [...reading.unresolved, { task: entry.task, onFail }];
  if (isHarderOnFail(onFail, reading.onFail)) reading.onFail = onFail;
  switch (entry.task) {
    case 'stop':
      addNodeScore(resource, node, MINUS_INFINITY, { kind: 'operation', entry });
      break;
    case 'migrate_to':
      failedMigrateTo(reading, entry);
      break;
    case 'migrate_from':
      failedMigrateFrom(reading, entry);
      break;
    case 'promote':
      resource.role = 'Promoted';
      break;
    case 'demote':
      resource.role = roleAfterFailedDemote(onFail, rc);
      break;
    default:
      break;
  }
  if (isProbeEntry(entry) && rc === OCF.notInstalled) resource.role = 'Stopped';
  else atLeastActive(resource);
  if (staysStopped(resource, onFail))
    forbidEverywhere(cluster, resource.isUnique ? resource : topAncestorOf(resource), {
      kind: 'operation',
      entry,
    });
}

function roleAfterFailedDemote(onFail: FailedOperationOnFail, rc: number): ResourceStatusRole {
  if (onFail === 'block') return 'Promoted';
  return rc === OCF.notRunning ? 'Stopped' : 'Unpromoted';
}
