/** Records simulated results in the status of an in-memory cluster, as a daemon would (B8.6). */
import type { AgentName, NodeName } from '@holdfast/base';
import {
  type HistoryEntry,
  type CibNodeState,
  newCibNodeState,
  type ResourceHistory,
} from '@holdfast/cib';

/** Node states by node ID. */
export type WhatIfNodeStates = Map<string, CibNodeState>;

type SimulatedResult = {
  /** Names under which the history may be recorded. The first is used for a new history. */
  readonly names: readonly string[];
  readonly agent: AgentName;
  readonly task: string;
  readonly intervalMs: number;
  readonly rc: number;
  readonly targetRc: number;
  /** Wall-clock time in seconds. */
  readonly at: number;
  readonly digest: string | undefined;
  /** Meta-attributes that describe a notification or migration. */
  readonly meta: ReadonlyMap<string, string>;
};

/** Returns the state of the node, or the state of a newly joined node if it has none. */
export function whatIfNodeStateOf(
  states: WhatIfNodeStates,
  node: { readonly id: string; readonly name: NodeName; readonly isRemote: boolean },
): CibNodeState {
  for (const state of states.values()) {
    if (state.id === node.id || state.name === node.name) return state;
  }
  return newWhatIfNodeState(node.id, node.name, node.isRemote);
}

export function newWhatIfNodeState(id: string, name: NodeName, remote: boolean): CibNodeState {
  const unseen = newCibNodeState(id, name);
  if (remote) return { ...unseen, remote };
  return { ...unseen, inCluster: true, daemonOnline: true, join: 'member', expected: 'member' };
}

/**
 * Placeholder for the DC's UUID in simulated results. It must match the value in the recorded CIBs used for
 * comparison.
 */
const NOBODY = 'xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx';

/** Records a result in the history. A failure is kept in addition to the last result. */
export function recordSimulatedResult(
  states: WhatIfNodeStates,
  state: CibNodeState,
  result: SimulatedResult,
): void {
  const { names, agent } = result;
  const all = state.history.filter(({ resource }) => names.includes(resource));
  const [found] = all;
  const name = found?.resource ?? names[0] ?? '';
  // If two histories have this name, neither is used to find the last call ID (A1.2).
  const calls = all.length === 1 ? (found?.ops ?? []).map(({ callId }) => callId) : [];
  // Use the same node name as the other entries, because operations on the same node are compared by call ID.
  const onNode = found === undefined ? state.name : found.ops.at(-1)?.onNode;
  const entry = entryOf(result, name, Math.max(0, ...calls) + 1, onNode);
  const hasFailed = result.rc !== result.targetRc;
  const entries = hasFailed ? [{ ...entry, id: `${name}_last_failure_0` }] : [];
  if (!hasFailed || result.intervalMs === 0) entries.push(entry);
  const history: ResourceHistory = {
    resource: name,
    agent,
    container: found?.container,
    ops: filed(found?.ops ?? [], entries),
  };
  const others = state.history.map((each) => (each === found ? history : each));
  states.set(state.id, {
    ...state,
    history: found === undefined ? [...state.history, history] : others,
  });
}

/**
 * Merges each new entry into the existing entry with the same ID, keeping any fields that the new entry does not set.
 * Entries without a match are appended.
 */
function filed(
  ops: readonly HistoryEntry[],
  entries: readonly HistoryEntry[],
): readonly HistoryEntry[] {
  const isKnown = (id: string): boolean => ops.some((op) => op.id === id);
  return [
    ...ops.map((op) => ({ ...op, ...said(entries.find(({ id }) => id === op.id)) })),
    ...entries.filter(({ id }) => !isKnown(id)),
  ];
}

function said(entry: HistoryEntry | undefined): Partial<HistoryEntry> {
  return Object.fromEntries(Object.entries(entry ?? {}).filter(([, value]) => value !== undefined));
}

function entryOf(
  result: SimulatedResult,
  name: string,
  callId: number,
  onNode: NodeName | undefined,
): HistoryEntry {
  const { task, intervalMs, rc, targetRc, at, meta, digest } = result;
  return {
    id: entryId(name, result),
    task,
    intervalMs,
    operationKey: `${name}_${task}_${intervalMs}`,
    callId,
    rc,
    opStatus: 0,
    targetRc,
    transitionKey: `${callId}:-1:${targetRc}:${NOBODY}`,
    exitReason: rc === targetRc ? '' : 'Simulated action result',
    lastRcChange: at,
    lastRun: undefined,
    execMs: 0,
    queueMs: 0,
    opDigest: digest,
    opForceRestart: undefined,
    opRestartDigest: undefined,
    opSecureParams: undefined,
    opSecureDigest: undefined,
    onNode,
    migrateSource: meta.get('migrate_source'),
    migrateTarget: meta.get('migrate_target'),
    featureSet: undefined,
  };
}

function entryId(name: string, result: SimulatedResult): string {
  const { task, intervalMs, meta } = result;
  if (task === 'notify') {
    return `${name}_${meta.get('notify_type') ?? ''}_notify_${meta.get('notify_operation') ?? ''}_0`;
  }
  const isKept = intervalMs > 0 || task === 'migrate_to' || task === 'migrate_from';
  return isKept ? `${name}_${task}_${intervalMs}` : `${name}_last_0`;
}

/** Increments the fail count as the attribute daemon would. */
export function countSimulatedFailure(
  states: WhatIfNodeStates,
  state: CibNodeState,
  failed: {
    readonly name: string;
    readonly task: string;
    readonly intervalMs: number;
    readonly at: number;
  },
): readonly string[] {
  const what = `${failed.name}#${failed.task}_${failed.intervalMs}`;
  const count = Number(state.transientAttributes[`fail-count-${what}`] ?? '0') + 1;
  states.set(state.id, {
    ...state,
    transientAttributes: {
      ...state.transientAttributes,
      [`fail-count-${what}`]: String(count),
      [`last-failure-${what}`]: String(failed.at),
    },
  });
  const place = `into /node_state '${state.id}'`;
  return [
    `Injecting attribute fail-count-${what}=value++ ${place}`,
    `Injecting attribute last-failure-${what}=${failed.at} ${place}`,
  ];
}
