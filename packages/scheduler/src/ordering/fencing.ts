/** Schedules node fencing and shutdown, and orders other actions around them (B4.11, B4.12, B5.4, B5.5). */
import {
  canFenceNode,
  type ClusterNode,
  type ClusterResource,
  needsFencing,
  primitivesOf,
  topAncestorOf,
} from '@holdfast/status';
import { scheduleFencing } from '../work/fence-action.ts';
import { scheduleFenceNotifications } from '../notify/notifications.ts';
import { type ScheduledAction, newAction, addActionMeta } from '../work/action.ts';
import { actionsOf, rememberAction } from '../work/action-index.ts';
import { requireAction, unblockAction } from '../work/action-standing.ts';
import { findActionByKey, newestActionOf } from '../work/find.ts';
import {
  FIRST_BLOCKS_THEN,
  FIRST_MAKES_THEN,
  GUEST_ORDER,
  FIRST_BEFORE_THEN,
  relate,
} from '../work/relation.ts';
import type { SchedulerWork } from '../work/work.ts';

type Fences = {
  readonly others: ScheduledAction[];
  readonly shutdowns: ScheduledAction[];
  ofDc: ScheduledAction | undefined;
  isDcShutdown: boolean;
};

export function scheduleFencingAndShutdown(work: SchedulerWork): void {
  const { cluster } = work;
  const isAnyManaged = cluster.resources.some((resource) =>
    resource.variant === 'primitive'
      ? resource.isManaged
      : primitivesOf(resource).some(({ isManaged }) => isManaged),
  );
  const fences: Fences = { others: [], shutdowns: [], ofDc: undefined, isDcShutdown: false };
  for (const node of cluster.nodes) settleNode(work, node, fences, isAnyManaged);
  orderFences(work, fences);
}

function settleNode(
  work: SchedulerWork,
  node: ClusterNode,
  fences: Fences,
  isAnyManaged: boolean,
): void {
  const { cluster } = work;
  if (node.kind === 'guest') {
    const isDue = node.needsReset && isAnyManaged && canFenceNode(cluster, node);
    if (isDue) fenceGuest(work, node);
    return;
  }
  if (isAnyManaged && node.isUnclean && canFenceNode(cluster, node)) {
    const fence = scheduleFencing(work, node, {
      requiredBy: 'node-state',
      reason: 'node is unclean',
    });
    orderAround(work, fence, node);
    if (node.isDc) fences.ofDc = fence;
    else addFence(work, fence, fences);
    return;
  }
  if (!node.isOnline || !node.isLeaving || node.kind === 'remote') return;
  const down = shutDown(work, node);
  if (node.isDc) {
    fences.ofDc = down;
    fences.isDcShutdown = true;
  } else fences.shutdowns.push(down);
}

function addFence(work: SchedulerWork, fence: ScheduledAction, { others }: Fences): void {
  const previous = others.at(-1);
  if (!work.cluster.options.isFencingConcurrent && previous !== undefined) {
    relate(previous, fence, FIRST_BEFORE_THEN);
  }
  others.push(fence);
}

/** Orders the fencing or shutdown of the DC last. */
function orderFences(
  { cluster }: SchedulerWork,
  { others, shutdowns, ofDc, isDcShutdown }: Fences,
): void {
  if (ofDc === undefined) return;
  if (isDcShutdown) for (const down of shutdowns) relate(down, ofDc, FIRST_BEFORE_THEN);
  const first = cluster.options.isFencingConcurrent ? others : others.slice(-1);
  for (const fence of first) relate(fence, ofDc, FIRST_BEFORE_THEN);
}

/** Fences a guest node, which is considered off once its launcher has stopped on every node (B5.4, B10.7.7). */
function fenceGuest(work: SchedulerWork, node: ClusterNode): void {
  const { connection } = node;
  const launcher = connection?.launcher;
  const actions = launcher === undefined ? [] : actionsOf(launcher);
  const stops = actions.filter(({ task }) => task === 'stop');
  const op = actions.some(({ task }) => task === 'start') ? 'reboot' : 'off';
  const fence = scheduleFencing(work, node, {
    op,
    requiredBy: 'node-state',
    reason: 'guest is unclean',
  });
  fence.isPseudo = true;
  unblockAction(fence);
  for (const stop of stops) {
    const before =
      stop.isPseudo && stop.node !== undefined
        ? scheduleFencing(work, stop.node, { requiredBy: 'node-state' })
        : stop;
    relate(before, fence, FIRST_BLOCKS_THEN | FIRST_MAKES_THEN);
  }
  if (stops.length === 0 && connection !== undefined) {
    relate(newestActionOf(connection, 'stop'), fence, FIRST_BEFORE_THEN);
  }
  orderAround(work, fence, node);
}

/** Orders the starts, stops and demotions of managed resources relative to a fencing action (B4.12). */
function orderAround(work: SchedulerWork, fence: ScheduledAction, node: ClusterNode): void {
  for (const resource of work.cluster.resources) {
    for (const primitive of primitivesOf(resource)) {
      if (!primitive.isManaged) continue;
      orderStarts(primitive, fence, node);
      implyStops(work, primitive, fence, node);
    }
  }
}

function orderStarts(primitive: ClusterResource, fence: ScheduledAction, node: ClusterNode): void {
  const actions = actionsOf(primitive).reverse();
  for (const action of actions) {
    if (action.needs === 'fencing') relate(fence, action, FIRST_BEFORE_THEN);
    else if (action.needs === 'quorum' && action.task === 'start') {
      const isUnknown = primitive.allowed.has(node.id) && !isKnownOn(primitive, node);
      if (isUnknown) relate(fence, action, FIRST_BEFORE_THEN | FIRST_BLOCKS_THEN);
    }
  }
}

function isKnownOn(primitive: ClusterResource, node: ClusterNode): boolean {
  if (primitive.known.has(node)) return true;
  const { parent } = primitive;
  return parent?.variant === 'clone' && !primitive.isUnique && parent.known.has(node);
}

/** Turns stops and demotions on a fenced node into pseudo-actions, because fencing implies them. */
function implyStops(
  work: SchedulerWork,
  primitive: ClusterResource,
  fence: ScheduledAction,
  node: ClusterNode,
): void {
  for (const action of actionsOf(primitive).reverse()) {
    if (action.task === 'stop') {
      action.node ??= node;
      if (action.node === node) implyStop(work, primitive, fence, action);
    } else if (action.task === 'demote' && action.node === node) {
      implyDemote(primitive, fence, action);
    }
  }
}

function isBundled(primitive: ClusterResource): boolean {
  return topAncestorOf(primitive).parent !== undefined || primitive.parent?.variant === 'bundle';
}

function waitsForFence(primitive: ClusterResource, { node }: ScheduledAction): boolean {
  return needsFencing(primitive) || node?.kind === 'guest';
}

function implyStop(
  work: SchedulerWork,
  primitive: ClusterResource,
  fence: ScheduledAction,
  stop: ScheduledAction,
): void {
  stop.isPseudo = true;
  unblockAction(stop);
  if (waitsForFence(primitive, stop)) {
    if (!isBundled(primitive)) relate(fence, stop, GUEST_ORDER);
    relate(fence, newestActionOf(topAncestorOf(primitive), 'stop'), GUEST_ORDER);
  }
  if (primitive.isNotified && stop.node !== undefined) {
    scheduleFenceNotifications(work, primitive, fence, stop.node);
  }
}

function implyDemote(
  primitive: ClusterResource,
  fence: ScheduledAction,
  demote: ScheduledAction,
): void {
  const { node } = demote;
  if (node?.isOnline === true && !node.isUnclean && !primitive.isFailed) return;
  demote.isPseudo = true;
  unblockAction(demote);
  if (!isBundled(primitive) && waitsForFence(primitive, demote))
    relate(fence, demote, GUEST_ORDER | FIRST_BEFORE_THEN);
}

/** Schedules the shutdown of a node, ordered after all resource stops on that node (B4.11). */
function shutDown(work: SchedulerWork, node: ClusterNode): ScheduledAction {
  const key = `do_shutdown-${node.name}`;
  const known = findActionByKey(work, undefined, key, node);
  const down =
    known ??
    newAction({
      id: work.actions.length + 1,
      key,
      task: 'do_shutdown',
      intervalMs: 0,
      node,
      resource: undefined,
      needs: 'nothing',
    });
  if (known === undefined) {
    rememberAction(work, down);
    requireAction(down, 'shutdown');
  }
  addActionMeta(down, 'op_no_wait', 'true');
  for (const action of [...work.actions].reverse()) {
    const { resource } = action;
    if (action.task !== 'stop' || action.node !== node || resource === undefined) continue;
    if (resource.isMaintenance || node.isMaintenance) continue;
    if (!resource.isManaged && !resource.isBlocked) continue;
    requireAction(action, 'shutdown');
    relate(action, down, FIRST_BEFORE_THEN | FIRST_BLOCKS_THEN);
  }
  return down;
}
