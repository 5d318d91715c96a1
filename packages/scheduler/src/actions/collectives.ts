/** Creates the pseudo-actions that represent groups, clones and bundles as a whole (B1.9). */
import { INFINITY } from '@holdfast/base';
import { metaOption } from '@holdfast/cib';
import { type ClusterResource, primitivesOf } from '@holdfast/status';
import { actionsOf, oldestActionOf } from '../work/action-index.ts';
import { FIRST_BEFORE_THEN, relate } from '../work/relation.ts';
import { collectiveAction } from '../work/request.ts';
import type { SchedulerWork } from '../work/work.ts';
import { createPrimitiveActions } from './primitive.ts';
import { createNotifyActions, type NotifyActions } from '../notify/pseudo.ts';

export function createResourceActions(work: SchedulerWork, resource: ClusterResource): void {
  switch (resource.variant) {
    case 'primitive':
      createPrimitiveActions(work, resource);
      return;
    case 'group':
      createGroupActions(work, resource);
      return;
    case 'clone':
      createCloneActions(work, resource);
      return;
    case 'bundle':
      createBundleActions(work, resource);
  }
}

const FREE = { requiredBy: undefined, isRunnable: true };

function createGroupActions(work: SchedulerWork, group: ClusterResource): void {
  for (const member of group.children) createResourceActions(work, member);
  for (const task of ['start', 'running', 'stop', 'stopped']) {
    collectiveAction(work, group, task, FREE);
  }
  if (!metaOption(group.meta, 'promotable')) return;
  for (const task of ['demote', 'demoted', 'promote', 'promoted']) {
    collectiveAction(work, group, task, FREE);
  }
}

type Moves = {
  isStarting: boolean;
  isStopping: boolean;
  isRestarting: boolean;
  isActive: boolean;
};

function movesOf(parts: readonly ClusterResource[]): Moves {
  const moves = { isStarting: false, isStopping: false, isRestarting: false, isActive: false };
  for (const part of parts) {
    for (const primitive of primitivesOf(part)) noteMoves(primitive, moves);
  }
  return moves;
}

function noteMoves(primitive: ClusterResource, moves: Moves): void {
  if (primitive.active.length > 0) moves.isActive = true;
  let starts = false;
  let stops = false;
  for (let each = oldestActionOf(primitive); each !== undefined; each = each.nextOfResource) {
    const { task, isOptional, isRunnable, isPseudo } = each;
    if (isOptional) continue;
    if (task === 'start' && isRunnable) starts = true;
    if (task === 'stop' && (isPseudo || isRunnable)) stops = true;
  }
  if (starts) moves.isStarting = true;
  if (stops) moves.isStopping = true;
  if (starts && stops) moves.isRestarting = true;
}

type CollectivePair = {
  readonly stopsPair: NotifyActions | undefined;
  readonly startsPair: NotifyActions | undefined;
};

/**
 * Creates the start, running, stop and stopped pseudo-actions of a clone or bundle, and the notifications for its
 * instances.
 */
function createPseudo(
  work: SchedulerWork,
  collective: ClusterResource,
  parts: readonly ClusterResource[],
): CollectivePair {
  const moves = movesOf(parts);
  const start = collectiveAction(work, collective, 'start', {
    requiredBy: moves.isStarting ? 'parts' : undefined,
    isRunnable: true,
  });
  const running = collectiveAction(work, collective, 'running', {
    requiredBy: moves.isStarting ? 'parts' : undefined,
    isRunnable: moves.isActive || moves.isStarting,
  });
  running.priority = INFINITY;
  const stop = collectiveAction(work, collective, 'stop', {
    requiredBy: moves.isStopping ? 'parts' : undefined,
    isRunnable: true,
  });
  const stopped = collectiveAction(work, collective, 'stopped', {
    requiredBy: moves.isStopping ? 'parts' : undefined,
    isRunnable: true,
  });
  stopped.priority = INFINITY;
  if (!moves.isRestarting) stop.isMigratable = true;
  const startsPair = createNotifyActions(work, collective, 'start', start, running);
  const stopsPair = createNotifyActions(work, collective, 'stop', stop, stopped);
  if (startsPair !== undefined && stopsPair !== undefined) {
    relate(stopsPair.postDone, startsPair.pre, FIRST_BEFORE_THEN);
  }
  return { startsPair, stopsPair };
}

function createCloneActions(work: SchedulerWork, clone: ClusterResource): void {
  for (const instance of clone.children) createResourceActions(work, instance);
  const pairs = createPseudo(work, clone, clone.children);
  if (clone.isPromotable) createPromotableActions(work, clone, pairs);
}

/** Creates the promote and demote actions of a promotable clone (B1.9.3). */
function createPromotableActions(
  work: SchedulerWork,
  clone: ClusterResource,
  { startsPair, stopsPair }: CollectivePair,
): void {
  let isPromoting = false;
  let isDemoting = false;
  for (const instance of clone.children) {
    createResourceActions(work, instance);
    for (const primitive of primitivesOf(instance)) {
      for (const { task, isOptional } of actionsOf(primitive)) {
        if (isOptional) continue;
        if (task === 'promote') isPromoting = true;
        if (task === 'demote') isDemoting = true;
      }
    }
  }
  const promotes = pairOf(work, clone, 'promote', isPromoting);
  const demotes = pairOf(work, clone, 'demote', isDemoting);
  if (promotes !== undefined) {
    for (const pair of [stopsPair, startsPair, demotes]) {
      if (pair !== undefined) relate(pair.postDone, promotes.pre, FIRST_BEFORE_THEN);
    }
    if (demotes !== undefined && startsPair !== undefined) {
      relate(demotes.postDone, startsPair.pre, FIRST_BEFORE_THEN);
    }
    if (demotes !== undefined && stopsPair !== undefined) {
      relate(demotes.postDone, stopsPair.pre, FIRST_BEFORE_THEN);
    }
  }
  for (const instance of clone.children) instance.priority = clone.priority;
}

function pairOf(
  work: SchedulerWork,
  clone: ClusterResource,
  task: 'promote' | 'demote',
  isWanted: boolean,
): NotifyActions | undefined {
  const manner = { requiredBy: isWanted ? ('parts' as const) : undefined, isRunnable: true };
  const action = collectiveAction(work, clone, task, manner);
  const done = collectiveAction(work, clone, `${task}d`, manner);
  done.priority = INFINITY;
  return createNotifyActions(work, clone, task, action, done);
}

/** Creates the actions of a bundle and its replicas (B1.9.4). */
function createBundleActions(work: SchedulerWork, bundle: ClusterResource): void {
  for (const { ip, container, connection } of bundle.replicas) {
    if (ip !== undefined) createResourceActions(work, ip);
    createResourceActions(work, container);
    if (connection !== undefined) createResourceActions(work, connection);
  }
  createPseudo(
    work,
    bundle,
    bundle.replicas.map(({ container }) => container),
  );
  const { innerClone } = bundle;
  if (innerClone === undefined) return;
  createResourceActions(work, innerClone);
  if (!innerClone.isPromotable) return;
  collectiveAction(work, bundle, 'promote', FREE);
  collectiveAction(work, bundle, 'promoted', FREE).priority = INFINITY;
  collectiveAction(work, bundle, 'demote', FREE);
  collectiveAction(work, bundle, 'demoted', FREE).priority = INFINITY;
}
