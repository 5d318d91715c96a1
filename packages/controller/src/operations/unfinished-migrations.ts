/**
 * Protects the target of an unfinished live migration.
 *
 * Between `migrate_to` and `migrate_from`, the resource may be running on the target although the target's history
 * shows it as stopped. Only the source's history records that, and it is erased when the source is fenced, restarted or
 * refreshed.
 */
import {
  epochMs,
  instant,
  type NodeName,
  nodeName,
  OCF_OPERATION_STATUS,
  resourceId,
} from '@holdfast/base';
import { type HistoryEntry, mayResourceBeActive, type ResourceHistory } from '@holdfast/cib';
import { primitivesOf, readClusterStatus } from '@holdfast/status';
import { cibSnapshot } from '../dc/cib-snapshot.ts';
import { cibNodeRef, type ControllerState, localNodeName, wallClockMs } from '../state.ts';
import { markNodeDown, restoreReplicaHistory } from '../view/replica.ts';
import { interruptedOperationHistory } from './interrupted-operations.ts';
import { dropResourceHistory, resourceBaseName } from './operation-history.ts';
import { releaseShutdownLocks } from './shutdown-locks.ts';

type Migration = {
  readonly source: NodeName;
  /** The incarnation of the source's daemon. */
  readonly life: string | undefined;
  readonly target: NodeName;
  /** The history of the resource on the source. */
  readonly record: ResourceHistory;
  readonly entry: HistoryEntry;
};

function recordedMigrations({ replica }: ControllerState): readonly Migration[] {
  return [...replica.nodes.values()].flatMap(({ name: source, history }) =>
    history.flatMap((record) => {
      const entry = record.ops.find(({ task }) => task === 'migrate_to');
      return entry?.migrateTarget === undefined
        ? []
        : [
            {
              source,
              life: replica.incarnations.get(source),
              target: nodeName(entry.migrateTarget),
              record,
              entry,
            },
          ];
    }),
  );
}

function isShownAsStopped(history: readonly ResourceHistory[], resource: string): boolean {
  return history.some((each) => each.resource === resource && !mayResourceBeActive(each));
}

/** Returns a history with a pending start, because of which the resource is stopped on the migration's target. */
function pendingArrival(
  { target, record: { resource, agent }, entry }: Migration,
  incarnation: string,
): readonly ResourceHistory[] {
  const startedAt = epochMs(1000 * entry.lastRcChange);
  const start = { resource: resourceId(resource), agent, task: 'start', startedAt };
  return interruptedOperationHistory([start], target, incarnation);
}

function isInterrupted({ record }: Migration): boolean {
  return record.ops.some(({ opStatus }) => opStatus === OCF_OPERATION_STATUS.pending);
}

/**
 * Runs `erase`. If that removes the record of a migration, the resource is probed again on the migration's target. The
 * same applies if a new daemon reports the record, because the transfer may have finished while no daemon was running.
 * An interrupted transfer may even finish after the probe, so the resource is then stopped on the target.
 */
export function eraseHistorySafely(state: ControllerState, erase: () => void): void {
  const before = recordedMigrations(state);
  erase();
  if (before.length === 0) return;
  const after = recordedMigrations(state);
  for (const migration of before) {
    const { source, life, record } = migration;
    const reported = after.filter(
      (each) => each.source === source && each.record.resource === record.resource,
    );
    if (reported.some((each) => each.life === life)) continue;
    distrustTarget(state, migration, reported.some(isInterrupted));
  }
}

function distrustTarget(state: ControllerState, migration: Migration, mayArrive: boolean): void {
  const { replica, local } = state;
  const { target } = migration;
  const { resource } = migration.record;
  const node = replica.nodes.get(target);
  if (node === undefined || !isShownAsStopped(node.history, resource)) return;
  const records =
    mayArrive && node.inCluster === true
      ? pendingArrival(migration, replica.incarnations.get(target) ?? '')
      : [];
  restoreReplicaHistory(replica, target, resource, records[0] ?? null);
  if (target !== localNodeName(state) || !isShownAsStopped(local.own.history, resource)) return;
  const history = [...dropResourceHistory(local.own.history, resource), ...records];
  local.own = { ...local.own, history };
}

export function markFencedNodeDown(state: ControllerState, name: NodeName): void {
  releaseShutdownLocks(state, ({ node }) => node === name);
  eraseHistorySafely(state, () => {
    markNodeDown(state.replica, cibNodeRef(state, name));
  });
}

/** Returns the resources that the scheduler considers active on this node, which is shutting down. */
function resourcesActiveHere(state: ControllerState): ReadonlySet<string> {
  const here = localNodeName(state);
  const now = epochMs(wallClockMs(state, state.leavingSince ?? instant(0)));
  const active = readClusterStatus(cibSnapshot(state), now)
    .resources.flatMap((each) => primitivesOf(each))
    .filter((each) => each.active.some(({ name }) => name === here));
  return new Set(active.map(({ id }) => resourceBaseName(id)));
}

/**
 * Returns a pending start for each resource that may have migrated to this node without being recorded here. The source
 * keeps its `migrate_to` entry indefinitely, so only both histories together show whether a migration is unfinished.
 */
export function arrivingResources(state: ControllerState): readonly ResourceHistory[] {
  const here = localNodeName(state);
  const migrations = recordedMigrations(state).filter(
    ({ target, record }) =>
      target === here && isShownAsStopped(state.local.own.history, record.resource),
  );
  if (migrations.length === 0) return [];
  const active = resourcesActiveHere(state);
  const isUnfinished = ({ record, entry }: Migration): boolean =>
    entry.opStatus === OCF_OPERATION_STATUS.pending ||
    active.has(resourceBaseName(record.resource));
  return migrations
    .filter(isUnfinished)
    .flatMap((each) => pendingArrival(each, state.config.incarnation));
}
