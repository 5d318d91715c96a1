/**
 * Protects the target of an unfinished live migration.
 *
 * Between `migrate_to` and `migrate_from`, the resource may be running on the target although the target's history
 * shows it as stopped. Only the source's history records that, and it is erased when the source is fenced, restarted or
 * refreshed.
 */
import { epochMs, type NodeName, nodeName, resourceId } from '@holdfast/base';
import { type HistoryEntry, mayResourceBeActive, type ResourceHistory } from '@holdfast/cib';
import { cibNodeRef, type ControllerState, localNodeName } from '../state.ts';
import { markNodeDown, restoreReplicaHistory } from '../view/replica.ts';
import { interruptedOperationHistory } from './interrupted-operations.ts';
import { dropResourceHistory } from './operation-history.ts';

type Migration = {
  readonly source: NodeName;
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
        : [{ source, target: nodeName(entry.migrateTarget), record, entry }];
    }),
  );
}

function isShownAsStopped(history: readonly ResourceHistory[], resource: string): boolean {
  return history.some((each) => each.resource === resource && !mayResourceBeActive(each));
}

/** Runs `erase`. If that removes the record of a migration, the resource is probed again on the migration's target. */
export function eraseHistorySafely(state: ControllerState, erase: () => void): void {
  const before = recordedMigrations(state);
  erase();
  if (before.length === 0) return;
  const after = recordedMigrations(state);
  const { replica, local } = state;
  for (const { source, target, record } of before) {
    const { resource } = record;
    const isKept = after.some(
      (each) => each.source === source && each.record.resource === resource,
    );
    if (isKept || !isShownAsStopped(replica.nodes.get(target)?.history ?? [], resource)) continue;
    restoreReplicaHistory(replica, target, resource, null);
    if (target === localNodeName(state) && isShownAsStopped(local.own.history, resource))
      local.own = { ...local.own, history: dropResourceHistory(local.own.history, resource) };
  }
}

export function markFencedNodeDown(state: ControllerState, name: NodeName): void {
  eraseHistorySafely(state, () => {
    markNodeDown(state.replica, cibNodeRef(state, name));
  });
}

/** Returns a pending start for each resource that may have migrated to this node without being recorded here. */
export function arrivingResources(state: ControllerState): readonly ResourceHistory[] {
  const here = localNodeName(state);
  const isUnfinished = ({ record, entry }: Migration): boolean =>
    record.ops.every(({ task, callId }) => task !== 'stop' || callId < entry.callId);
  const starts = recordedMigrations(state)
    .filter((each) => each.target === here && isUnfinished(each))
    .filter(({ record }) => isShownAsStopped(state.local.own.history, record.resource))
    .map(({ record: { resource, agent }, entry }) => ({
      ...{ resource: resourceId(resource), agent, task: 'start' },
      startedAt: epochMs(1000 * (entry.lastRcChange ?? 0)),
    }));
  return interruptedOperationHistory(starts, here, state.config.incarnation);
}
