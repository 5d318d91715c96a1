/**
 * Converts operations that a previous daemon on this node left unfinished into history entries.
 *
 * The entries must make any scheduler stop the resource here before starting it anywhere. A pending start without
 * recorded parameters achieves this, because it must be repeated and cannot be migrated. A failed start would not
 * work, because it is subject to `on-fail`, which may treat it as a success or fence the node.
 */
import { milliseconds, type NodeName } from '@holdfast/base';
import type { HistoryEntry, ResourceHistory } from '@holdfast/cib';
import type { InterruptedOperation } from '@holdfast/executor';
import {
  finishedHistoryEntry,
  isFailedOperation,
  type DcOrderedOperation,
  pendingHistoryEntry,
} from './operation-history.ts';

const PROMOTION: ReadonlySet<string> = new Set(['promote', 'demote']);

export function interruptedOperationHistory(
  operations: readonly InterruptedOperation[],
  node: NodeName,
  incarnation: string,
): readonly ResourceHistory[] {
  return [...new Set(operations.map(({ resource }) => resource))].map((resource) => {
    const own = operations.filter((operation) => operation.resource === resource);
    const agent = own[0]?.agent ?? { class: '', provider: '', type: '' };
    const ops = entriesOf(own, node, incarnation);
    return { resource, agent, container: undefined, ops };
  });
}

function entriesOf(
  operations: readonly InterruptedOperation[],
  node: NodeName,
  incarnation: string,
): readonly HistoryEntry[] {
  const last = operations.at(-1);
  const away = operations.find(({ task }) => task === 'migrate_to');
  const left = away === undefined ? [] : [leftEntry(away, node, incarnation)];
  if (last === undefined || away?.isDone === true) return left;
  const mayBePromoted = operations.some(({ task }) => PROMOTION.has(task));
  const order = orderOf(last, mayBePromoted ? 'promote' : 'start', node);
  const begun = pendingHistoryEntry(order, keyOf(order, incarnation));
  return [{ ...begun, lastRcChange: Math.floor(last.startedAt / 1000) }, ...left];
}

/**
 * Returns a history entry for an interrupted migration. The resource may have reached the other node, so it must be
 * stopped on both.
 */
function leftEntry(
  operation: InterruptedOperation,
  node: NodeName,
  incarnation: string,
): HistoryEntry {
  const order = orderOf(operation, 'migrate_to', node);
  const { startedAt } = operation;
  const result = { rc: 0, status: 'done', reason: '', output: '', startedAt } as const;
  return finishedHistoryEntry(order, {
    callId: 0,
    result: { ...result, execMs: milliseconds(0) },
    queueMs: 0,
    transitionKey: keyOf(order, incarnation),
  });
}

function orderOf(
  { resource, migration }: InterruptedOperation,
  task: string,
  node: NodeName,
): DcOrderedOperation {
  const parameters: Record<string, string> =
    migration === undefined
      ? {}
      : {
          CRM_meta_migrate_source: migration.source,
          CRM_meta_migrate_target: migration.target,
        };
  const isMove = task === 'migrate_to';
  return {
    resource,
    task,
    intervalMs: milliseconds(0),
    targetRc: 0,
    opDigest: undefined,
    node,
    parameters: isMove ? parameters : {},
  };
}

/** Returns a transition key for an operation that was not ordered in this view (C4.3.2). */
function keyOf(
  { resource, task }: Pick<DcOrderedOperation, 'resource' | 'task'>,
  incarnation: string,
): string {
  return `${resource}_${task}_0:-1:0:${incarnation}`;
}

/**
 * Masks a failed demote that follows an interrupted promotion, which may have left nothing to demote. Such a failure
 * does not count against this node and does not reveal the resource's state, so the promotion remains pending until
 * the subsequent stop.
 */
export function excuseDemoteAsDc(
  entry: HistoryEntry,
  before: ResourceHistory | undefined,
  incarnation: string,
): HistoryEntry {
  if (entry.task !== 'demote' || before === undefined || !isFailedOperation(entry)) return entry;
  const { resource } = before;
  const order = { resource, task: 'promote' } as const;
  const left = before.ops.find(({ transitionKey }) => transitionKey === keyOf(order, incarnation));
  if (left === undefined) return entry;
  const exitReason = 'promotion was interrupted; the resource will be stopped';
  return { ...left, transitionKey: entry.transitionKey, exitReason };
}
