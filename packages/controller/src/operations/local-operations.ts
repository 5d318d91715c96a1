/** Operations on this node: ordered in the stream, run by the executor, their results sent to the stream. */
import { transientNodeAttributesOf } from '@holdfast/attributes';
import { type NodeName, resourceId } from '@holdfast/base';
import { mayResourceBeActive } from '@holdfast/cib';
import type { Operation } from '@holdfast/executor';
import type { ResourceGraphAction } from '@holdfast/transition';
import { emitOperationAlert } from '../alert-events.ts';
import type { ClusterCommand } from '../commands.ts';
import { isCommandSupported } from '../command-codec.ts';
import { completeDcTransitionAction } from '../dc/transition-runner.ts';
import { restoreReplicaHistory } from '../view/replica.ts';
import {
  dropRecurringOperation,
  dropResourceHistory,
  addHistoryEntry,
  finishedHistoryEntry,
  pendingHistoryEntry,
} from './operation-history.ts';
import { excuseDemoteAsDc } from './interrupted-operations.ts';
import type { ControllerInput } from '../inputs-and-effects.ts';
import { type ControllerState, localNodeName } from '../state.ts';
import { isFromEarlierView } from './operations-under-way.ts';
import {
  emitControllerEffect,
  multicastClusterCommand,
  logControllerEvent,
} from '../emit-effects.ts';

/** An operation ordered on this node. It is on record as under way before it is begun. */
export function startOperationForDc(
  state: ControllerState,
  key: string,
  action: ResourceGraphAction,
): void {
  const { local } = state;
  const isLeaving = state.leavingSince !== undefined;
  // A node that leaves starts nothing more (C2.4.1).
  if (isLeaving && action.task === 'start' && tellRefusal(state, key, action.resource)) return;
  if (action.intervalMs === 0) {
    const known = local.own.history.find(({ resource }) => resource === action.resource);
    local.before.set(key, known);
    fileOwnEntry(state, action, pendingHistoryEntry(action, key, known));
  }
  forgetReplaced(state, action);
  local.running.set(key, action);
  emitControllerEffect(state, { kind: 'execute', op: operationOf(state, action, key) });
}

/** A recurring operation ordered anew replaces the one before it. */
function forgetReplaced(state: ControllerState, action: ResourceGraphAction): void {
  for (const [key, other] of state.local.running) {
    if (action.intervalMs === 0 || other.intervalMs !== action.intervalMs) continue;
    if (other.resource === action.resource && other.task === action.task)
      state.local.running.delete(key);
  }
}

function operationOf(state: ControllerState, action: ResourceGraphAction, key: string): Operation {
  const node = {
    CRM_meta_on_node: localNodeName(state),
    CRM_meta_on_node_uuid: `${state.config.self}`,
  };
  return {
    resource: resourceId(action.resource),
    agent: action.agent,
    task: action.task,
    intervalMs: action.intervalMs,
    timeoutMs: action.timeoutMs,
    startDelayMs: action.startDelayMs,
    parameters: { ...action.parameters, ...node },
    userData: key,
  };
}

/** What this node itself keeps of its resources, and offers in the next view. */
export function fileOwnEntry(
  state: ControllerState,
  action: ResourceGraphAction,
  entry: ReturnType<typeof pendingHistoryEntry>,
): void {
  const { own } = state.local;
  state.local.own = {
    ...own,
    history: addHistoryEntry(own.history, action.resource, action.agent, entry),
  };
}

export function cancelOperationForDc(
  state: ControllerState,
  command: ClusterCommand & { kind: 'cancel' },
): void {
  for (const [key, action] of state.local.running) {
    if (
      action.resource === command.resource &&
      action.task === command.task &&
      action.intervalMs === command.intervalMs
    ) {
      state.local.running.delete(key);
    }
  }
  emitControllerEffect(state, {
    kind: 'cancel',
    resource: resourceId(command.resource),
    task: command.task,
    intervalMs: command.intervalMs,
    userData: command.transitionKey,
  });
}

/** A result from the executor; for a cancelled operation it confirms the cancel. */
export function onExecutorReport(
  state: ControllerState,
  report: ControllerInput & { kind: 'report' },
): void {
  const { op, result } = report;
  if (result.status === 'cancelled') {
    const { own } = state.local;
    const key = `${op.resource}_${op.task}_${op.intervalMs}`;
    state.local.own = { ...own, history: dropRecurringOperation(own.history, op.resource, key) };
    state.local.running.delete(op.userData);
    multicastClusterCommand(state, {
      kind: 'cancelled',
      transitionKey: op.userData,
      resource: op.resource,
      task: op.task,
      intervalMs: op.intervalMs,
    });
    return;
  }
  const action = state.local.running.get(op.userData);
  const before = state.local.before.get(op.userData);
  state.local.before.delete(op.userData);
  if (action === undefined) return;
  if (op.intervalMs === 0) state.local.running.delete(op.userData);
  const finished = finishedHistoryEntry(action, {
    callId: report.callId,
    result,
    queueMs: report.queueMs,
    transitionKey: op.userData,
    before,
  });
  const entry = excuseDemoteAsDc(finished, before, state.config.incarnation);
  fileOwnEntry(state, action, entry);
  emitOperationAlert(state, action, entry);
  multicastClusterCommand(state, { kind: 'result', action, entry, status: result.status });
}

/**
 * An operation that was ordered, and not begun: the record is what it was before. Its recurring
 * operations were called off for it; without an entry they are ordered anew.
 */
export function onExecutorRefusal(
  state: ControllerState,
  { userData, resource, task }: Operation,
): void {
  const { local } = state;
  local.running.delete(userData);
  logControllerEvent(
    state,
    'warning',
    'op-refused',
    `${task} of ${resource} was not started: the membership changed after it was scheduled`,
  );
  if (local.before.has(userData)) {
    const before = local.before.get(userData);
    local.before.delete(userData);
    const ops = (before?.ops ?? []).filter(({ intervalMs }) => intervalMs === 0);
    const history = local.own.history.filter((each) => each.resource !== resource);
    const restored = before === undefined || ops.length === 0 ? [] : [{ ...before, ops }];
    local.own = { ...local.own, history: [...history, ...restored] };
  }
  if (isFromEarlierView(state, userData)) tellRefusal(state, userData, resource);
}

/** False: older members would not understand, and wait for its result. */
function tellRefusal(state: ControllerState, transitionKey: string, resource: string): boolean {
  const history = state.local.own.history.find((each) => each.resource === resource) ?? null;
  const refusal = { kind: 'operation-refused', transitionKey, resource, history } as const;
  if (!isCommandSupported(state.protocol, refusal)) return false;
  multicastClusterCommand(state, refusal);
  return true;
}

/** A member has not begun what it was ordered: the DC need not wait for it. */
export function onOperationRefused(
  state: ControllerState,
  from: NodeName,
  { transitionKey, resource, history }: ClusterCommand & { kind: 'operation-refused' },
): void {
  restoreReplicaHistory(state.replica, from, resource, history);
  const wasUnderWay = state.underWay.delete(transitionKey);
  if (completeDcTransitionAction(state, transitionKey, false) || wasUnderWay)
    state.transitionRunner.dirty ??= `${from} did not start an operation on ${resource}`;
}

/** An agreed cleanup of this node's own record. */
export function clearLocalHistory(state: ControllerState, resource: string | null): void {
  const { local } = state;
  const history = dropResourceHistory(local.own.history, resource);
  if (state.leavingSince !== undefined) {
    // The DC's consent to leave may already be on its way, and must not overtake the new probes.
    const dropped = local.own.history.filter((each) => !history.includes(each));
    const earlier = local.erased.filter((old) =>
      dropped.every((each) => each.resource !== old.resource),
    );
    local.erased = [...earlier, ...dropped.filter(mayResourceBeActive)];
  }
  local.own = { ...local.own, history };
}

/** Attributes are kept in step with what the stream says of this node. */
export function mirrorAttributes(state: ControllerState): void {
  const agreed = state.replica.nodes.get(localNodeName(state));
  if (agreed !== undefined)
    state.local.own = { ...transientNodeAttributesOf(agreed), history: state.local.own.history };
}
