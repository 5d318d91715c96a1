/**
 * Converts operation results into history (C4): the entry under which a result is stored, what counts as a failure,
 * and how a failure affects the fail count. The functions are pure, and every member applies them to the same
 * results.
 */
import { type AgentName, OCF, OCF_OPERATION_STATUS } from '@holdfast/base';
import type { HistoryEntry, ResourceHistory } from '@holdfast/cib';
import type { OperationResult } from '@holdfast/executor';
import { historyRestartDigestFor } from '@holdfast/status';
import type { ResourceGraphAction } from '@holdfast/transition';

const PENDING_STATUS = OCF_OPERATION_STATUS.pending;

/** Maps a degraded exit code to its non-degraded equivalent (C6.5.7). */
function effectiveRc(rc: number): number {
  if (rc === OCF.degraded) return OCF.ok;
  if (rc === OCF.promotedDegraded) return OCF.promoted;
  return rc;
}

/** Returns true if the operation failed (C4.3.3). Degraded exit codes are mapped first. */
export function isFailedOperation(
  entry: Pick<HistoryEntry, 'opStatus' | 'rc' | 'targetRc'>,
): boolean {
  if (entry.opStatus === PENDING_STATUS || entry.opStatus === OCF_OPERATION_STATUS.cancelled)
    return false;
  if ([2, 3, 4, 8, 9, 10, 11].includes(entry.opStatus)) return true;
  return effectiveRc(entry.rc) !== entry.targetRc;
}

/**
 * Returns true if a probe unexpectedly found the resource running. This makes the DC reschedule, but it is not a
 * failure.
 */
export function hasProbeFoundResource(entry: HistoryEntry): boolean {
  const isProbe = entry.task === 'monitor' && entry.intervalMs === 0;
  const rc = effectiveRc(entry.rc);
  return isProbe && entry.targetRc === OCF.notRunning && (rc === OCF.ok || rc === OCF.promoted);
}

/** The fields of an operation that are kept in the history. */
export type DcOrderedOperation = Pick<
  ResourceGraphAction,
  'resource' | 'task' | 'intervalMs' | 'targetRc' | 'opDigest' | 'node' | 'parameters'
>;

/** Returns the history entry that marks an operation as pending, so that a new DC knows about it (C6.7.1). */
export function pendingHistoryEntry(
  action: DcOrderedOperation,
  transitionKey: string,
  before?: ResourceHistory,
): HistoryEntry {
  return {
    ...blankEntry(recorded(action, true, before), transitionKey),
    callId: -1,
    rc: OCF.pending,
    opStatus: PENDING_STATUS,
    exitReason: '',
    lastRcChange: 0,
    lastRun: undefined,
    execMs: 0,
    queueMs: 0,
  };
}

type FinishedOperation = {
  readonly callId: number;
  readonly result: OperationResult;
  readonly queueMs: number;
  readonly transitionKey: string;
  /** The resource's history before the operation started. */
  readonly before?: ResourceHistory | undefined;
};

export function finishedHistoryEntry(
  action: DcOrderedOperation,
  finished: FinishedOperation,
): HistoryEntry {
  const { result } = finished;
  const names = result.restartParameters;
  const restart =
    names === undefined ? undefined : historyRestartDigestFor(action.parameters, names);
  const entry: HistoryEntry = {
    ...blankEntry(
      recorded(action, result.status === 'done', finished.before),
      finished.transitionKey,
    ),
    opForceRestart: restart?.forced,
    opRestartDigest: restart?.digest,
    callId: finished.callId,
    rc: result.rc,
    opStatus: OCF_OPERATION_STATUS[result.status],
    exitReason: '',
    lastRcChange: Math.floor(result.startedAt / 1000),
    lastRun: Math.floor(result.startedAt / 1000),
    execMs: Math.round(result.execMs),
    queueMs: Math.round(finished.queueMs),
    ...(result.checkRecovery !== undefined && { checkRecovery: result.checkRecovery }),
  };
  const isComplaint = isFailedOperation(entry) || effectiveRc(entry.rc) !== entry.rc;
  return isComplaint ? { ...entry, exitReason: result.reason } : entry;
}

/**
 * Returns the operation as it should be recorded. A reload is recorded as the start whose parameters it replaces
 * (C4.2), or as a promote if the instance was promoted, so that the instance keeps its role. A reload that did not
 * complete is recorded as a monitor.
 */
function recorded(
  action: DcOrderedOperation,
  isDone: boolean,
  before: ResourceHistory | undefined,
): DcOrderedOperation {
  if (action.task !== 'reload' && action.task !== 'reload-agent') return action;
  if (!isDone) return { ...action, task: 'monitor' };
  return { ...action, task: isOnRecordAsPromoted(before) ? 'promote' : 'start' };
}

/**
 * Returns true if the last operation has promoted the instance, or if a monitor has found it promoted since then. The
 * result of an earlier monitor stays in the history after a demotion or stop, and says nothing about the present role.
 */
export function isOnRecordAsPromoted(history: ResourceHistory | undefined): boolean {
  if (history === undefined) return false;
  const { resource, ops } = history;
  const last = ops.find(({ id }) => id === `${resource}_last_0`);
  if (last?.task === 'promote') return !isFailedOperation(last);
  // A pending or lost operation has no call ID, but is later than every result.
  return ops.some(
    (op) =>
      op.id !== `${resource}_last_failure_0` &&
      effectiveRc(op.rc) === OCF.promoted &&
      (last === undefined || (last.callId >= 0 && op.callId >= last.callId)),
  );
}

function blankEntry(
  action: DcOrderedOperation,
  transitionKey: string,
): Omit<
  HistoryEntry,
  'callId' | 'rc' | 'opStatus' | 'exitReason' | 'lastRcChange' | 'lastRun' | 'execMs' | 'queueMs'
> {
  const key = `${action.resource}_${action.task}_${action.intervalMs}`;
  return {
    id: action.intervalMs > 0 ? key : `${action.resource}_last_0`,
    task: action.task,
    intervalMs: action.intervalMs,
    operationKey: key,
    targetRc: action.targetRc,
    transitionKey,
    opDigest: action.opDigest,
    opForceRestart: undefined,
    opRestartDigest: undefined,
    opSecureParams: undefined,
    opSecureDigest: undefined,
    onNode: action.node,
    migrateSource: action.parameters['CRM_meta_migrate_source'],
    migrateTarget: action.parameters['CRM_meta_migrate_target'],
    featureSet: undefined,
  };
}

/** Returns the IDs under which a result is stored (C4.4). */
function filedUnder(entry: HistoryEntry, resource: string): readonly string[] {
  if (entry.task === 'migrate_to' || entry.task === 'migrate_from') {
    return [`${resource}_${entry.task}_0`];
  }
  if (!isFailedOperation(entry)) return [entry.id];
  const failure = `${resource}_last_failure_0`;
  return entry.intervalMs > 0 ? [failure] : [failure, `${resource}_last_0`];
}

/** Returns `history` with the result added. Entries stay in the order in which their IDs first appeared. */
export function addHistoryEntry(
  history: readonly ResourceHistory[],
  resource: string,
  agent: AgentName,
  entry: HistoryEntry,
): readonly ResourceHistory[] {
  if (entry.task === 'notify') return history;
  const found = history.find((each) => each.resource === resource);
  let ops = found?.ops ?? [];
  if (isArrival(entry)) ops = ops.map(withoutCheckRecovery);
  for (const id of filedUnder(entry, resource)) {
    const filed = { ...entry, id };
    ops = ops.some((op) => op.id === id)
      ? ops.map((op) => (op.id === id ? filed : op))
      : [...ops, filed];
  }
  const updated: ResourceHistory = { resource, agent, container: found?.container, ops };
  return found === undefined
    ? [...history, updated]
    : history.map((each) => (each === found ? updated : each));
}

function isArrival({ task, opStatus }: HistoryEntry): boolean {
  return (task === 'start' || task === 'migrate_from') && opStatus !== PENDING_STATUS;
}

/** The failure stays in the history, but no longer keeps the resource away from the node. */
function withoutCheckRecovery(entry: HistoryEntry): HistoryEntry {
  const { checkRecovery, ...rest } = entry;
  return checkRecovery === undefined || checkRecovery === 'move-address' ? entry : rest;
}

/** Removes a canceled recurring operation from the history (C4.6). */
export function dropRecurringOperation(
  history: readonly ResourceHistory[],
  resource: string,
  operationKey: string,
): readonly ResourceHistory[] {
  return history.map((each) =>
    each.resource === resource
      ? { ...each, ops: each.ops.filter((op) => op.id !== operationKey) }
      : each,
  );
}

export function dropResourceHistory(
  history: readonly ResourceHistory[],
  resource: string | null,
): readonly ResourceHistory[] {
  return resource === null
    ? []
    : history.filter((each) => resourceBaseName(each.resource) !== resourceBaseName(resource));
}

/** Strips the clone instance number, so that `db:1` becomes `db`. */
export function resourceBaseName(resource: string): string {
  return resource.replace(/:\d+$/, '');
}

/** Returns true if the result counts as a failure of its resource (C4.8.2). */
export function isCountedFailure(entry: HistoryEntry): boolean {
  if ((entry.checkRecovery ?? 'count') !== 'count') return false;
  const isCounted =
    entry.intervalMs > 0 || ['start', 'stop', 'promote', 'demote', 'asyncmon'].includes(entry.task);
  return isCounted && isFailedOperation(entry);
}

/**
 * Returns the value of `last-failure`, which is the end of the operation. If `failure-timeout` counted from its start,
 * an operation that timed out could have expired before it was recovered.
 */
export function failureStamp({ lastRcChange, execMs }: HistoryEntry): number {
  return lastRcChange + Math.floor(execMs / 1000);
}
