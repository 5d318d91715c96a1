/** Formats failed operations, one line each, as Pacemaker's status output does. */
import { MIGRATION_CANCELED, ocfExitCodeText } from '@holdfast/base';
import type { HistoryEntry } from '@holdfast/cib';
import type { Cluster, FailedOperation } from '../model/cluster.ts';

/**
 * Descriptions of the execution statuses that have no meaningful exit code, keyed by the status number recorded in the
 * history.
 */
const STATUSES: Readonly<Record<number, string>> = {
  2: 'Timed Out',
  3: 'NOT SUPPORTED',
  4: 'Error',
  5: 'Hard error',
  6: 'Fatal error',
  7: 'Not installed',
  8: 'Internal communication failure',
  9: 'Cannot execute now',
  10: 'No fence device',
  11: 'CIB secrets unavailable',
};

/** Returns a short description of an agent's exit code. */
export function historyExitCodeText(rc: number): string {
  return ocfExitCodeText(rc) ?? (rc === MIGRATION_CANCELED ? 'canceled' : 'unknown');
}

/** Returns the execution status of an operation, which is independent of its exit code. */
export function operationStatusText({ opStatus }: HistoryEntry): string {
  return STATUSES[opStatus] ?? 'complete';
}

/** Returns the exit code or the status, followed by the exit reason. */
export function failedOperationText(entry: HistoryEntry): string {
  const { rc, opStatus, exitReason } = entry;
  const what = opStatus === 0 ? historyExitCodeText(rc) : operationStatusText(entry);
  return exitReason === '' ? what : `${what} (${exitReason})`;
}

/** Returns one line per failed operation and node, even if the failure is recorded more than once. */
export function describeFailedOperationStatus(
  { failures }: Cluster,
  isDetailed = false,
): readonly string[] {
  const lineOf = isDetailed ? detailedFailureLine : failureLine;
  return [...new Set(failures.filter(({ node }) => node.isOnline).map(lineOf))];
}

function detailedFailureLine({ node, entry }: FailedOperation): string {
  const { operationKey, rc, callId, exitReason, lastRcChange: at, queueMs, execMs } = entry;
  return [
    `${operationKey} on ${node.name} '${historyExitCodeText(rc)}' (${rc}): call=${callId}`,
    `status='${operationStatusText(entry)}'`,
    ...(exitReason === '' ? [] : [`exitreason='${exitReason}'`]),
    ...(at > 0
      ? [
          `last-rc-change='${statusTimeText(new Date(at * 1000))}'`,
          `queued=${queueMs}ms`,
          `exec=${execMs}ms`,
        ]
      : []),
  ].join(', ');
}

function failureLine({ node, entry }: FailedOperation): string {
  const { operationKey, task, intervalMs, lastRcChange: at, execMs } = entry;
  const resource = operationKey.slice(0, -`_${task}_${intervalMs}`.length);
  return [
    `${resource} ${operationText(entry)} on ${node.name} ${outcomeText(entry)}`,
    ...(at > 0 ? [`at ${statusTimeText(new Date(at * 1000))}`] : []),
    ...(execMs > 0 ? [`after ${spanText(execMs)}`] : []),
  ].join(' ');
}

function operationText({ task, intervalMs }: HistoryEntry): string {
  if (intervalMs > 0) return `${spanText(intervalMs)}-interval ${task}`;
  return task === 'monitor' ? 'probe' : task;
}

function outcomeText({ rc, opStatus, exitReason }: HistoryEntry): string {
  const status = STATUSES[opStatus];
  if (status === undefined) {
    return `returned '${historyExitCodeText(rc)}'${exitReason === '' ? '' : ` (${exitReason})`}`;
  }
  return `could not be executed (${status}${exitReason === '' ? '' : `: ${exitReason}`})`;
}

/** Formats a time such as `Mon Nov 23 21:27:10 2026` in the local time zone. */
export function statusTimeText(date: Date): string {
  const [day, month, number, year, time] = date.toString().split(' ');
  return `${day ?? ''} ${month ?? ''} ${(number ?? '').replace(/^0/, ' ')} ${time ?? ''} ${year ?? ''}`;
}

/** Formats a duration such as `250ms`, `1.500s`, `60s` or `1h2m3s`, omitting units that are zero. */
function spanText(ms: number): string {
  if (ms <= 1000) return `${ms}ms`;
  if (ms === 60_000) return '60s';
  const days = Math.floor(ms / 86_400_000);
  const hours = Math.floor(ms / 3_600_000) % 24;
  const minutes = Math.floor(ms / 60_000) % 60;
  const seconds = Math.floor(ms / 1000) % 60;
  const rest = ms % 1000;
  const fraction = rest === 0 ? '' : `.${String(rest).padStart(3, '0')}`;
  return [
    days > 0 ? `${days}d` : '',
    hours > 0 ? `${hours}h` : '',
    minutes > 0 ? `${minutes}m` : '',
    seconds > 0 || rest > 0 ? `${seconds}${fraction}s` : '',
  ].join('');
}
