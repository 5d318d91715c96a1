/** Renders the operation history, failures and fencing history as XML. */
import { newXmlElement, type HistoryEntry, type XmlElement } from '@holdfast/cib';
import {
  type Cluster,
  statusTimeText,
  historyExitCodeText,
  historyOperationName,
  operationStatusText,
  type ShownHistory,
  shownStatusHistories,
} from '@holdfast/status';
import type { CrmMonFacts } from './facts.ts';
import { crmMonFenceEvents, type FenceEvent } from './fences.ts';
import type { CrmMonSection } from './sections.ts';

/** Returns each node's operation history, or only its fail counts. */
export function crmMonHistoryElements(
  cluster: Cluster,
  hasOperations: boolean,
): readonly XmlElement[] {
  return shownStatusHistories(cluster).flatMap(({ node, histories }) => {
    const shown = histories.filter(({ operations, failures }) =>
      hasOperations ? operations.length > 0 : failures.count > 0,
    );
    if (shown.length === 0) return [];
    const resources = shown.map((history) => resourceHistory(history, hasOperations));
    return [newXmlElement('node', { name: node.name }, resources)];
  });
}

function resourceHistory(
  { id, resource, operations, failures: { count, last } }: ShownHistory,
  hasOperations: boolean,
): XmlElement {
  const attributes = {
    id,
    orphan: String(resource === undefined),
    ...(resource === undefined ? {} : { 'migration-threshold': String(resource.threshold) }),
    ...(count > 0 ? { 'fail-count': String(count) } : {}),
    ...(last > 0 ? { 'last-failure': statusTimeText(new Date(last * 1000)) } : {}),
  };
  const children = hasOperations ? operations.map(operationElement) : [];
  return newXmlElement('resource_history', attributes, children);
}

function operationElement(entry: HistoryEntry): XmlElement {
  const { callId, rc, intervalMs, lastRcChange: at, execMs, queueMs } = entry;
  return newXmlElement('operation_history', {
    call: String(callId),
    task: historyOperationName(entry),
    rc: String(rc),
    rc_text: historyExitCodeText(rc),
    ...(intervalMs > 0 ? { interval: `${intervalMs}ms` } : {}),
    ...(at > 0 ? { 'last-rc-change': statusTimeText(new Date(at * 1000)) } : {}),
    ...(at > 0 || execMs > 0 ? { 'exec-time': `${execMs}ms`, 'queue-time': `${queueMs}ms` } : {}),
  });
}

export function crmMonFailureElements({ failures }: Cluster): readonly XmlElement[] {
  return failures
    .filter(({ node }) => node.isOnline)
    .map(({ node, entry }) => {
      const { operationKey, rc, callId, lastRcChange: at, exitReason, intervalMs, task } = entry;
      return newXmlElement('failure', {
        op_key: operationKey,
        node: node.name,
        exitstatus: historyExitCodeText(rc),
        exitreason: exitReason,
        exitcode: String(rc),
        call: String(callId),
        status: operationStatusText(entry),
        ...(at > 0
          ? {
              'last-rc-change': crmMonTimeText(new Date(at * 1000)),
              queued: String(entry.queueMs),
              exec: String(entry.execMs),
              interval: String(intervalMs),
              task,
            }
          : {}),
      });
    });
}

/** Formats a time, for example `2026-11-23 22:17:30Z`. */
export function crmMonTimeText(date: Date): string {
  return date.toISOString().replace('T', ' ').replace(/\.\d+/, '');
}

/** Returns the fencing history, which is empty for a CIB file. */
export function crmMonFenceElements(
  { live }: CrmMonFacts,
  shown: ReadonlySet<CrmMonSection>,
): readonly XmlElement[] {
  if (live === undefined) return [];
  const events = crmMonFenceEvents(live.fences, shown);
  if (events.length === 0) return [];
  return [newXmlElement('fence_history', { status: '0' }, events.map(fenceEventElement))];
}

export function fenceEventElement({ fence, state }: FenceEvent): XmlElement {
  const { target, action, origin, endedAtMs, detail } = fence;
  return newXmlElement('fence_event', {
    action,
    target,
    client: 'holdfastd',
    origin,
    status: state,
    ...(state === 'failed' && detail !== '' ? { 'exit-reason': detail } : {}),
    ...(state === 'pending' ? {} : { delegate: origin }),
    ...(endedAtMs === null ? {} : { completed: crmMonTimeText(new Date(endedAtMs)) }),
  });
}
