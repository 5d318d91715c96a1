/**
 * Generates alert events. Every member reports membership changes and fencing, each node reports its own operations,
 * and the DC reports attribute changes (C7.3).
 */
import type { TransientNodeAttributes } from '@holdfast/attributes';
import { type NodeName, OCF_OPERATION_STATUS } from '@holdfast/base';
import type { CibNodeState, HistoryEntry } from '@holdfast/cib';
import { historyExitCodeText, operationStatusText } from '@holdfast/status';
import type { ResourceGraphAction } from '@holdfast/transition';
import type { FenceHistoryEntry } from './commands.ts';
import { emitEffect } from './emit-effects.ts';
import { isFailedOperation } from './operations/operation-history.ts';
import { type ControllerState, isDc, localNodeName, nodeNameOf } from './state.ts';

/** Emits alerts for the members and attributes that changed in this step. */
export function emitMemberAndAttributeAlerts(state: ControllerState): void {
  const { view, alerted } = state;
  if (view.kind !== 'agreed') return;
  if (alerted.view !== view.id) {
    alerted.view = view.id;
    emitMemberAlerts(state, new Set(view.members.map((id) => nodeNameOf(state, id))));
  }
  for (const node of state.replica.nodes.values()) emitAttributeAlerts(state, node);
}

/** Emits alerts for nodes that joined or left. A node that restarted between two views is also reported as lost. */
function emitMemberAlerts(state: ControllerState, members: ReadonlySet<NodeName>): void {
  const { alerted, replica } = state;
  const before = alerted.members;
  const now = new Map([...members].map((name) => [name, replica.incarnations.get(name) ?? '']));
  alerted.members = now;
  const tell = (node: NodeName, what: 'member' | 'lost'): void => {
    const nodeId = replica.nodes.get(node)?.id ?? '';
    const event = { kind: 'node', node, nodeId, state: what } as const;
    emitEffect(state, { kind: 'alert', event });
  };
  for (const [name, life] of before) if (now.get(name) !== life) tell(name, 'lost');
  for (const [name, life] of now) if (before.get(name) !== life) tell(name, 'member');
}

/**
 * Emits alerts for changed attributes. Attributes that appear or disappear because their node joins or leaves are not
 * reported.
 */
function emitAttributeAlerts(state: ControllerState, node: CibNodeState): void {
  const { attributes: told } = state.alerted;
  const before = told.get(node.name);
  if (node.inCluster !== true) {
    told.delete(node.name);
    return;
  }
  const isSame =
    before?.transientAttributes === node.transientAttributes &&
    before.transientUtilization === node.transientUtilization;
  if (isSame) return;
  told.set(node.name, node);
  if (before === undefined || !isDc(state)) return;
  for (const [name, value] of changedAttributes(before, node)) {
    const event = { kind: 'attribute', node: node.name, nodeId: node.id, name, value } as const;
    emitEffect(state, { kind: 'alert', event });
  }
}

function changedAttributes(
  before: TransientNodeAttributes,
  now: TransientNodeAttributes,
): readonly (readonly [name: string, value: string | null])[] {
  const [old, fresh] = [countedAttributes(before), countedAttributes(now)];
  const names = new Set([...old.keys(), ...fresh.keys()]);
  return [...names]
    .filter((name) => old.get(name) !== fresh.get(name))
    .map((name) => [name, fresh.get(name) ?? null]);
}

function countedAttributes(node: TransientNodeAttributes): ReadonlyMap<string, string> {
  const { transientAttributes: plain, transientUtilization: utilization = {} } = node;
  return new Map([...Object.entries(plain), ...Object.entries(utilization)]);
}

/** Emits an alert for an operation that finished on this node. A probe with the expected result is not reported. */
export function emitOperationAlert(
  state: ControllerState,
  { resource, task, intervalMs }: ResourceGraphAction,
  entry: HistoryEntry,
): void {
  const { rc, targetRc, opStatus: status, execMs } = entry;
  if (task === 'monitor' && intervalMs === 0 && !isFailedOperation(entry)) return;
  const isDone = status === OCF_OPERATION_STATUS.done;
  const description = isDone ? historyExitCodeText(rc) : operationStatusText(entry);
  const event = {
    ...({ kind: 'resource', node: localNodeName(state), resource, task, intervalMs } as const),
    ...{ rc, targetRc, status, execMs, description },
  };
  emitEffect(state, { kind: 'alert', event });
}

/** Emits an alert for a fencing result, unless the request was withdrawn or the result has already been recorded. */
export function emitFenceAlert(
  state: ControllerState,
  entry: FenceHistoryEntry | undefined,
  outcome: 'fenced' | 'failed' | 'withdrawn',
  detail: string,
): void {
  if (entry === undefined || outcome === 'withdrawn') return;
  const { target: node, action, origin } = entry;
  const isGood = outcome === 'fenced';
  const did = isGood ? 'fenced' : 'could not fence';
  const description = `${origin} ${did} ${node} (${action}): ${detail}`;
  const event = { kind: 'fencing', node, isGood, description } as const;
  emitEffect(state, { kind: 'alert', event });
}
