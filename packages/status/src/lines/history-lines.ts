/** Formats the optional status sections: operation history, fail counts and tickets. */
import { OCF } from '@holdfast/base';
import type { HistoryEntry, ResourceHistory, TicketState } from '@holdfast/cib';
import type { Cluster } from '../model/cluster.ts';
import type { ClusterNode } from '../model/node.ts';
import type { ClusterResource } from '../model/resource.ts';
import { rawFailCount } from '../read/fail-counts.ts';
import { isProbeEntry } from '../read/history-reading.ts';
import { statusTimeText, historyExitCodeText } from './failure-lines.ts';
import { primitiveName } from './primitive-line.ts';

/** The relevant operation history of one resource on one node. */
export type ShownHistory = {
  readonly id: string;
  /** Undefined if the resource is no longer configured. */
  readonly resource: ClusterResource | undefined;
  /** Operations in call order. */
  readonly operations: readonly HistoryEntry[];
  readonly failures: { readonly count: number; readonly last: number };
};

export type NodeHistories = {
  readonly node: ClusterNode;
  readonly histories: readonly ShownHistory[];
};

/** Returns the resource histories of all online nodes. */
export function shownStatusHistories(cluster: Cluster): readonly NodeHistories[] {
  return cluster.cib.status.nodes.flatMap(({ id, history }) => {
    const node = cluster.nodeById.get(id);
    if (node?.isOnline !== true) return [];
    return [{ node, histories: history.map((each) => shownHistory(cluster, node, each)) }];
  });
}

function shownHistory(
  { byHistoryName, byId }: Cluster,
  node: ClusterNode,
  { resource: id, ops }: ResourceHistory,
): ShownHistory {
  const resource = byHistoryName.get(id) ?? byId.get(id);
  const failures = resource === undefined ? NO_FAILURES : rawFailCount(resource, node);
  const name = resource === undefined ? id : primitiveName(resource);
  return { id: name, resource, operations: relevant(ops), failures };
}

const NO_FAILURES: ShownHistory['failures'] = { count: 0, last: 0 };

/**
 * Returns the `Operations:` section, which lists the relevant operations by node and resource. `isBrief` omits their
 * results and timing.
 */
export function describeOperationHistory(cluster: Cluster, isBrief = false): readonly string[] {
  const lineOf = isBrief ? briefOperationLine : operationLine;
  return byNode(cluster, (history) => {
    const { operations } = history;
    if (operations.length === 0) return [];
    return [`${countLine(history)}:`, ...operations.map((entry) => `  * ${lineOf(entry)}`)];
  });
}

/** Returns the `Migration Summary:` section, which lists fail counts and migration thresholds by node. */
export function describeFailCountStatus(cluster: Cluster): readonly string[] {
  return byNode(cluster, (history) => (history.failures.count > 0 ? [countLine(history)] : []));
}

/** Returns all tickets that have a recorded state or are referenced by a constraint. */
export function everyTicket({
  tickets,
  cib,
}: Pick<Cluster, 'tickets' | 'cib'>): readonly TicketState[] {
  const named = cib.configuration.constraints
    .filter((constraint) => constraint.kind === 'ticket')
    .map(({ ticket }) => ticket);
  const unseen = [...new Set(named)].filter((id) => !tickets.has(id));
  return [...tickets.values(), ...unseen.map((id) => ({ id, ...NEVER_GRANTED }))];
}

const NEVER_GRANTED: Omit<TicketState, 'id'> = {
  granted: false,
  standby: false,
  lastGranted: undefined,
  attributes: {},
};

/** Returns the `Tickets:` section. */
export function describeTicketStatus(cluster: Cluster): readonly string[] {
  return everyTicket(cluster).map(({ id, granted, standby }) => {
    return `* ${id}: ${granted ? 'granted' : 'revoked'}${standby ? ' [standby]' : ''}`;
  });
}

function byNode(
  cluster: Cluster,
  linesOf: (history: ShownHistory) => readonly string[],
): readonly string[] {
  return shownStatusHistories(cluster).flatMap(({ node, histories }) => {
    const lines = histories.flatMap(linesOf);
    return lines.length === 0 ? [] : [`* Node: ${node.name}:`, ...lines.map((line) => `  ${line}`)];
  });
}

/**
 * Returns the entries to show, in call order. Omits notifications, probes that found the resource stopped, and
 * failure entries that duplicate the last result.
 */
function relevant(entries: readonly HistoryEntry[]): readonly HistoryEntry[] {
  const calls = new Map(
    entries.map((entry) => [`${entry.callId} ${entry.operationKey} ${entry.rc}`, entry]),
  );
  return [...calls.values()]
    .filter(
      (entry) => entry.task !== 'notify' && !(isProbeEntry(entry) && entry.rc === OCF.notRunning),
    )
    .sort((a, b) => a.callId - b.callId);
}

function countLine({ id, resource, failures: { count, last } }: ShownHistory): string {
  if (resource === undefined) return `* ${id}: removed`;
  return [
    `* ${id}: migration-threshold=${resource.threshold}`,
    ...(count > 0 ? [`fail-count=${count}`] : []),
    ...(last > 0 ? [`last-failure='${statusTimeText(new Date(last * 1000))}'`] : []),
  ].join(' ');
}

/** Returns the task name, or `probe` for a one-time monitor. */
export function historyOperationName(entry: HistoryEntry): string {
  return isProbeEntry(entry) ? 'probe' : entry.task;
}

function briefOperationLine(entry: HistoryEntry): string {
  const { callId, intervalMs } = entry;
  const interval = intervalMs > 0 ? `: interval="${intervalMs}ms"` : '';
  return `(${callId}) ${historyOperationName(entry)}${interval}`;
}

function operationLine(entry: HistoryEntry): string {
  const { intervalMs, callId, lastRcChange: at, execMs, queueMs, rc } = entry;
  return [
    `(${callId}) ${historyOperationName(entry)}:`,
    ...(intervalMs > 0 ? [`interval="${intervalMs}ms"`] : []),
    ...(at > 0 ? [`last-rc-change="${statusTimeText(new Date(at * 1000))}"`] : []),
    ...(at > 0 || execMs > 0 ? [`exec-time="${execMs}ms"`, `queue-time="${queueMs}ms"`] : []),
    `rc=${rc} (${historyExitCodeText(rc)})`,
  ].join(' ');
}
