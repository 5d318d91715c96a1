/** Orders actions on remote and guest nodes relative to the node's connection resource (B4.13). */
import {
  type ClusterNode,
  type ClusterResource,
  currentNode,
  hasRemoteNode,
} from '@holdfast/status';
import { orderActions } from '../constraints/deferred.ts';
import type { ScheduledAction } from '../work/action.ts';
import { actionsOf, scheduledOperationOf } from '../work/action-index.ts';
import {
  FIRST_BLOCKS_THEN,
  FIRST_MAKES_THEN,
  GUEST_ORDER,
  FIRST_BEFORE_THEN,
  THEN_MAKES_FIRST,
} from '../work/relation.ts';
import { scheduleFencingIfPossible } from '../work/fence-action.ts';
import type { SchedulerWork } from '../work/work.ts';
import { remoteConnectionState } from './connection-state.ts';

export function orderRemote(work: SchedulerWork): void {
  if (work.cluster.nodes.every(({ kind }) => kind === 'member')) return;
  for (const action of [...work.actions].reverse()) {
    const { resource, node } = action;
    if (resource === undefined) continue;
    if (hasRemoteNode(resource) && action.task === 'clear_failcount') {
      orderActions(work, action, scheduledOperationOf(resource, 'start'), FIRST_BEFORE_THEN);
      continue;
    }
    if (node === undefined || node.kind === 'member' || action.isPseudo) continue;
    const { connection } = node;
    if (connection === undefined) continue;
    if (action.task === 'start') orderMove(work, resource, node, connection);
    if (connection.launcher === undefined) orderOnRemote(work, action, node, connection);
    else orderOnGuest(work, action, node, connection);
  }
}

/** Starts the connection to the target node before the resource is stopped on its current node. */
function orderMove(
  work: SchedulerWork,
  resource: ClusterResource,
  node: ClusterNode,
  connection: ClusterResource,
): void {
  for (const action of actionsOf(resource)) {
    if (action.task !== 'stop' || action.node === undefined || action.node === node) continue;
    orderActions(work, scheduledOperationOf(connection, 'start'), action, FIRST_BEFORE_THEN);
  }
}

function kindOf({
  task,
  intervalMs,
  meta,
}: ScheduledAction): 'up' | 'stop' | 'demote' | 'recurring' | 'other' {
  switch (task) {
    case 'start':
    case 'promote':
      return 'up';
    case 'stop':
    case 'migrate_to':
    case 'migrate_from':
      return 'stop';
    case 'demote':
      return 'demote';
    default:
      return intervalMs > 0 || meta.has('interval') ? 'recurring' : 'other';
  }
}

type Orders = {
  readonly afterStart: (more?: number) => void;
  readonly beforeStop: (more?: number) => void;
};

function ordersFor(
  work: SchedulerWork,
  action: ScheduledAction,
  connection: ClusterResource,
): Orders {
  return {
    afterStart: (more = 0) => {
      orderActions(
        work,
        scheduledOperationOf(connection, 'start'),
        action,
        GUEST_ORDER | FIRST_BLOCKS_THEN | more,
      );
    },
    beforeStop: (more = 0) => {
      orderActions(work, action, scheduledOperationOf(connection, 'stop'), GUEST_ORDER | more);
    },
  };
}

/** Orders an action on a remote node according to the state of the connection (B4.13.3). */
function orderOnRemote(
  work: SchedulerWork,
  action: ScheduledAction,
  node: ClusterNode,
  connection: ClusterResource,
): void {
  const state = remoteConnectionState(node);
  const { afterStart, beforeStop } = ordersFor(work, action, connection);
  switch (kindOf(action)) {
    case 'up':
      afterStart(state === 'failed' ? FIRST_MAKES_THEN : 0);
      return;
    case 'stop':
      if (state === 'alive') beforeStop(THEN_MAKES_FIRST);
      else if (state === 'failed') {
        const reason = 'resources are active but connection is unrecoverable';
        scheduleFencingIfPossible(work, node, reason);
      } else if (connection.nextRole === 'Stopped') beforeStop(THEN_MAKES_FIRST);
      else afterStart();
      return;
    case 'demote':
      if (state === 'resting' || state === 'unknown') afterStart();
      return;
    case 'recurring':
      afterStart(FIRST_MAKES_THEN);
      return;
    case 'other':
      if (action.task === 'monitor' && state === 'failed') {
        const reason = 'resources are in unknown state and connection is unrecoverable';
        scheduleFencingIfPossible(work, node, reason);
      }
      if (currentNode(connection) !== undefined && state === 'stopped')
        beforeStop(FIRST_BLOCKS_THEN);
      else afterStart();
  }
}

/** Orders an action on a guest node relative to its launcher and connection (B4.13.4). */
function orderOnGuest(
  work: SchedulerWork,
  action: ScheduledAction,
  node: ClusterNode,
  connection: ClusterResource,
): void {
  const { launcher } = connection;
  if (launcher === undefined) return;
  if (launcher.isFailed) scheduleFencingIfPossible(work, node, 'container failed');
  const { afterStart, beforeStop } = ordersFor(work, action, connection);
  switch (kindOf(action)) {
    case 'up': {
      const flags = GUEST_ORDER | FIRST_BLOCKS_THEN | FIRST_MAKES_THEN;
      orderActions(work, scheduledOperationOf(launcher, 'start'), action, flags);
      afterStart();
      return;
    }
    case 'stop':
    case 'demote':
      if (!launcher.isFailed) beforeStop();
      return;
    case 'recurring':
      if (action.task === 'monitor') afterStart(FIRST_MAKES_THEN);
      return;
    case 'other':
      afterStart();
  }
}
