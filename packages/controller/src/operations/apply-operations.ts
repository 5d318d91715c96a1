/** Applies operation commands and results in the agreed message order, identically on every member. */
import { type Instant, isCanceledMigration, type NodeId, type NodeName } from '@holdfast/base';
import { clusterOption } from '@holdfast/cib';
import { describeOperation, type ResourceGraphAction } from '@holdfast/transition';
import type { ClusterCommand } from '../commands.ts';
import { logEvent } from '../emit-effects.ts';
import { noteResultForBans } from '../failure-bans.ts';
import { countOperationResult } from '../retries.ts';
import { countShortRun } from '../short-runs.ts';
import { type ControllerState, localNodeName, nodeNameOf } from '../state.ts';
import {
  recordReplicatedCancel,
  recordReplicatedResult,
  replicatedHistoryOf,
} from '../view/replica.ts';
import {
  cancelOperationForDc,
  fileOwnEntry,
  onOwnResultDelivered,
  onOperationRefused,
  startOperationForDc,
} from './local-operations.ts';
import { withinShutdownTime } from './migration-limit.ts';
import {
  hasProbeFoundResource,
  isFailedOperation,
  pendingHistoryEntry,
} from './operation-history.ts';
import { beginOperation } from './operations-under-way.ts';
import { trackShutdownLock } from './shutdown-locks.ts';
import { noteExpiredStart } from '../dc/action-timeouts.ts';
import { requestSchedule } from '../dc/scheduling-state.ts';
import { completeDcTransitionAction, noteDcActionFailure } from '../dc/walks.ts';
import { noteFailure, noteOrderedStop } from '../fence-limits/requested-stops.ts';

type OperationCommand = ClusterCommand & {
  kind: 'execute' | 'cancel' | 'result' | 'cancelled' | 'operation-refused' | 'operation-lost';
};

/** A recurring operation whose start delay exceeds this value does not block other actions (C2.1.2). */
const START_DELAY_AWAITED_MS = 5 * 60_000;

export function applyOperationCommand(
  state: ControllerState,
  from: NodeId,
  command: OperationCommand,
  now: Instant,
): void {
  const sender = nodeNameOf(state, from);
  switch (command.kind) {
    case 'execute': {
      const { action, transitionKey } = command;
      beginOperation(state, transitionKey, action, now);
      noteOrderedStop(state, command);
      if (action.intervalMs === 0) {
        const before = replicatedHistoryOf(state.replica, action.node, action.resource);
        const entry = pendingHistoryEntry(action, transitionKey, before);
        recordReplicatedResult(state.replica, action.node, { ...action, entry }, false);
      }
      if (action.node === localNodeName(state))
        startOperationForDc(state, transitionKey, withinShutdownTime(state, action, now));
      if (action.intervalMs > 0 && action.startDelayMs > START_DELAY_AWAITED_MS)
        completeDcTransitionAction(state, transitionKey, true);
      return;
    }
    case 'cancel':
      if (command.node === localNodeName(state)) cancelOperationForDc(state, command);
      return;
    case 'result':
      state.agreement.underWay.delete(command.entry.transitionKey);
      applyResult(state, sender, command, now);
      return;
    case 'operation-refused':
      onOperationRefused(state, sender, command);
      return;
    case 'operation-lost': {
      const { action, entry } = command;
      state.agreement.underWay.delete(entry.transitionKey);
      requestSchedule(state, 'an action was lost');
      if (action.node === localNodeName(state)) fileOwnEntry(state, action, entry);
      applyResult(state, action.node, command, now);
      return;
    }
    case 'cancelled':
      state.agreement.underWay.delete(command.transitionKey);
      recordReplicatedCancel(
        state.replica,
        sender,
        command.resource,
        `${command.resource}_${command.task}_${command.intervalMs}`,
      );
      completeDcTransitionAction(state, command.transitionKey, true);
      return;
  }
}

function applyResult(
  state: ControllerState,
  sender: NodeName,
  { action, entry }: Pick<ClusterCommand & { kind: 'result' }, 'action' | 'entry'>,
  now: Instant,
): void {
  const isFatal = clusterOption(state.store.configuration, 'start-failure-is-fatal');
  recordReplicatedResult(state.replica, sender, { ...action, entry }, isFatal);
  trackShutdownLock(state, sender, { action, entry });
  const where = { node: sender, resource: action.resource };
  countOperationResult(state, where, entry, now);
  countShortRun(state, where, entry, now);
  noteResultForBans(state, where, entry, now);
  noteExpiredStart(state, action, entry);
  if (sender === localNodeName(state)) onOwnResultDelivered(state, action, entry);
  const hasFailed = isFailedOperation(entry);
  const what = describeOperation(action, sender);
  const { resource, task, intervalMs } = action;
  const isBad = hasFailed && !hasProbeFoundResource(entry);
  if (isBad) noteFailure(state, action);
  logEvent(state, isBad ? 'warning' : 'info', isBad ? 'op-failed' : 'op-done', {
    text: `${what}: exit code ${entry.rc}${entry.exitReason === '' ? '' : ` (${entry.exitReason})`}`,
    node: sender,
    operation: { resource, task, intervalMs, rc: entry.rc },
    tookMs: entry.execMs,
  });
  const isGood =
    !hasFailed || (isFailureIgnored(action) && !isCanceledMigration(action.agent, entry));
  const ended = `${what} returned ${entry.rc}`;
  if (!completeDcTransitionAction(state, entry.transitionKey, isGood))
    requestSchedule(state, ended);
  else if (!isGood) noteDcActionFailure(state, ended);
  else if (endsCanceledMigration(state, sender, action)) requestSchedule(state, ended);
}

/** A reload is recorded as a start, so an earlier canceled migration no longer keeps the resource on its node. */
function endsCanceledMigration(
  { replica }: ControllerState,
  node: NodeName,
  action: ResourceGraphAction,
): boolean {
  if (!action.task.startsWith('reload')) return false;
  const entries = replicatedHistoryOf(replica, node, action.resource)?.ops ?? [];
  return entries.some((each) => isCanceledMigration(action.agent, each));
}

/**
 * Returns true if a failure of the action does not affect the transition, as is the case with `on-fail=ignore` and for
 * notifications.
 */
function isFailureIgnored({ task, parameters }: ResourceGraphAction): boolean {
  const onFail = parameters['CRM_meta_on_fail'];
  return task === 'notify' || onFail === 'ignore' || onFail === 'nothing';
}
