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

/**
 * Runs `erase`. If that removes the record of a migration, the resource is probed again on the migration's target. The
 * same applies if a new daemon reports the record, because the transfer may have finished while no daemon was running.
 */
export function eraseHistorySafely(state: ControllerState, erase: () => void): void {
  const before = recordedMigrations(state);
  erase();
  if (before.length === 0) return;
  const after = recordedMigrations(state);
  const { replica, local } = state;
  for (const { source, life, target, record } of before) {
    const { resource } = record;
    const isKept = after.some(
      (each) => each.source === source && each.life === life && each.record.resource === resource,
    );
    if (isKept || !isShownAsStopped(replica.nodes.get(target)?.history ?? [], resource)) continue;
    restoreReplicaHistory(replica, target, resource, null);
    if (target === localNodeName(state) && isShownAsStopped(local.own.history, resource))
      local.own = { ...local.own, history: dropResourceHistory(local.own.history, resource) };
  }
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
  const starts = migrations.filter(isUnfinished).map(({ record: { resource, agent }, entry }) => ({
    ...{ resource: resourceId(resource), agent, task: 'start' },
    startedAt: epochMs(1000 * entry.lastRcChange),
  }));
  return interruptedOperationHistory(starts, here, state.config.incarnation);
}
