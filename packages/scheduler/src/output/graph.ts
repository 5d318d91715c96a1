/** Builds the transition graph: the actions to execute, their order and their inputs (B7.2 to B7.4). */
import { appendItem } from '@holdfast/base';
import type { ClusterNode, ClusterResource } from '@holdfast/status';
import type { ActionId } from '@holdfast/transition';
import { createNotifications } from '../notify/notifications.ts';
import { collectiveFlagsOf } from '../ordering/effective.ts';
import { type ScheduledAction, isScheduledOnDc } from '../work/action.ts';
import { actionsOf } from '../work/action-index.ts';
import {
  FIRST_SHOWS_THEN,
  FIRST_MIGRATES_THEN,
  MIN_RUNNABLE,
  FIRST_BEFORE_THEN,
  type ActionRelation,
  relationsBefore,
  REQUIRED_SAME_NODE,
  TARGET_NODE,
  THEN_SHOWS_FIRST,
  UNLESS_MIGRATING,
} from '../work/relation.ts';
import { pseudoAction } from '../work/request.ts';
import type { SchedulerWork } from '../work/work.ts';
import {
  type MigrationStopOrdering,
  isBehindMigration,
  isStopOrDemote,
  waitForMigrations,
} from './migration-order.ts';

/** The actions to execute and their inputs. */
export type ActionSequence = {
  readonly actions: readonly ScheduledAction[];
  /** IDs of the actions that must complete first, indexed by action ID. */
  readonly inputs: readonly (readonly ActionId[] | undefined)[];
};

export type GraphBuild = ActionSequence & {
  /**
   * Merged incoming relations in ID order, indexed by action ID. Used for DOT output and kept only if scores are
   * kept.
   */
  readonly before: Before | undefined;
  /** Inputs of the pseudo-actions of unmanaged collective resources. These pseudo-actions are not in the graph. */
  readonly implied: ReadonlyMap<ActionId, readonly ActionId[]>;
  /** Nodes whose remote daemon must be notified of a maintenance mode change. */
  readonly maintenance: readonly ClusterNode[];
};

type Before = (readonly ActionRelation[] | undefined)[];

type Draft = {
  readonly work: SchedulerWork;
  readonly actions: ScheduledAction[];
  readonly before: Before | undefined;
  readonly inputs: (readonly ActionId[] | undefined)[];
  readonly implied: Map<ActionId, readonly ActionId[]>;
  readonly departures: MigrationStopOrdering[];
};

export function buildGraph(work: SchedulerWork): GraphBuild {
  // Preallocate the arrays. If they were filled from the end, they would turn into hash tables, which are several
  // times slower.
  const length = work.actions.length + 1;
  const inputs = new Array<undefined>(length);
  const before = work.scores === undefined ? undefined : new Array<undefined>(length);
  const implied = new Map<ActionId, readonly ActionId[]>();
  const draft: Draft = { work, actions: [], before, inputs, implied, departures: [] };
  for (const resource of work.cluster.resources) addResource(draft, resource);
  const maintenance = work.cluster.nodes.filter(
    ({ kind, isMaintenance, hadMaintenance }) =>
      kind !== 'member' && isMaintenance !== hadMaintenance,
  );
  if (maintenance.length > 0) {
    const action = pseudoAction(work, 'maintenance_nodes');
    action.isShown = true;
  }
  for (const action of work.actions.toReversed()) add(draft, action);
  waitForMigrations(inputs, draft.departures);
  return { actions: draft.actions, before, inputs, implied, maintenance };
}

function addResource(draft: Draft, resource: ClusterResource): void {
  switch (resource.variant) {
    case 'primitive':
      addOwn(draft, resource);
      return;
    case 'group':
      addOwn(draft, resource);
      for (const member of resource.children) addResource(draft, member);
      return;
    case 'clone':
      for (const action of actionsOf(resource)) {
        collectiveFlagsOf(draft.work, resource, action, undefined);
      }
      createNotifications(draft.work, resource);
      for (const child of resource.children) addResource(draft, child);
      addOwn(draft, resource);
      return;
    case 'bundle':
      if (resource.innerClone !== undefined) addResource(draft, resource.innerClone);
      for (const { ip, container, connection } of resource.replicas) {
        if (ip !== undefined) addResource(draft, ip);
        addResource(draft, container);
        if (connection !== undefined) addResource(draft, connection);
      }
  }
}

function addOwn(draft: Draft, resource: ClusterResource): void {
  for (const action of actionsOf(resource).reverse()) add(draft, action);
}

function add(draft: Draft, action: ScheduledAction): void {
  if (action.isGraphed) return;
  const isDone = isInGraph(action);
  const isImplied = !isDone && isUnmanagedRendezvous(action);
  // Actions that are not executed are needed only for DOT output.
  if (!isDone && !isImplied && draft.before === undefined) return;
  const before = mergedBefore(draft, action);
  if (isImplied) draft.implied.set(action.id, inputsFrom(draft, before, action));
  if (!isDone) return;
  action.isGraphed = true;
  draft.inputs[action.id] = inputsFrom(draft, before, action);
  draft.actions.push(action);
}

/** Shared by all actions without inputs, which are the majority. */
const NO_INPUTS: readonly ActionId[] = [];

export function actionInputsOf(
  { inputs }: ActionSequence,
  { id }: ScheduledAction,
): readonly ActionId[] {
  return inputs[id] ?? NO_INPUTS;
}

/** Like `actionInputsOf`, but returns actions instead of IDs. */
export function scheduledPredecessorsOf(
  work: SchedulerWork,
  sequence: ActionSequence,
  action: ScheduledAction,
): readonly ScheduledAction[] {
  const found = actionInputsOf(sequence, action).map((id) => work.actions[id - 1]);
  return found.filter((each) => each !== undefined);
}

function inputsFrom(
  { departures }: Draft,
  before: readonly ActionRelation[],
  action: ScheduledAction,
): readonly ActionId[] {
  let inputs = NO_INPUTS;
  for (const relation of before) {
    if (isBehindMigration(relation)) {
      if (isStopOrDemote(action)) departures.push({ first: relation.first, then: action });
    } else if (isInput(relation, action)) inputs = appendItem(inputs, relation.first.id);
  }
  return inputs;
}

const NO_RELATIONS: readonly ActionRelation[] = [];

/** Returns the incoming relations sorted by ID, with one relation per predecessor that combines all of its flags. */
function mergedBefore({ before }: Draft, action: ScheduledAction): readonly ActionRelation[] {
  const known = before?.[action.id];
  if (known !== undefined) return known;
  const merged = action.before === undefined ? NO_RELATIONS : merge(relationsBefore(action));
  if (before !== undefined) before[action.id] = merged;
  return merged;
}

function merge(relations: ActionRelation[]): readonly ActionRelation[] {
  if (relations.length < 2) return relations;
  const merged: ActionRelation[] = [];
  for (const relation of relations.sort(compareFirst)) {
    const last = merged.at(-1);
    if (last?.first !== relation.first) merged.push(relation);
    else merged[merged.length - 1] = { ...last, flags: last.flags | relation.flags };
  }
  return merged;
}

function compareFirst(a: ActionRelation, b: ActionRelation): number {
  return a.first.id - b.first.id;
}

/** Returns true if the action belongs in the transition graph (B7.3). */
function isInGraph(action: ScheduledAction): boolean {
  const { resource, node } = action;
  if (!action.isRunnable) return false;
  if (action.isOptional && !action.isShown) return false;
  if (resource !== undefined && !resource.isManaged && !isMonitor(action)) return false;
  if (action.isPseudo || action.task === 'stonith' || action.task === 'do_shutdown') return true;
  if (node === undefined) return false;
  if (isScheduledOnDc(action)) return true;
  if (node.kind === 'guest' && !node.needsReset) return true;
  return node.isOnline && !node.isUnclean;
}

/**
 * Returns true for a pseudo-action that would be in the graph if its collective resource were managed. The members
 * may still be managed.
 */
function isUnmanagedRendezvous(action: ScheduledAction): boolean {
  const { resource } = action;
  if (resource === undefined || resource.isManaged || resource.variant === 'primitive')
    return false;
  return action.isPseudo && action.isRunnable && (!action.isOptional || action.isShown);
}

function isMonitor({ task, intervalMs }: ScheduledAction): boolean {
  return task === 'monitor' || intervalMs > 0;
}

/**
 * Returns true if the relation makes `first` an input of `then` (B7.4). Clears the flags of a relation that turns out
 * not to apply.
 */
function isInput(relation: ActionRelation, then: ScheduledAction): boolean {
  const { first, flags } = relation;
  if (flags === 0) return false;
  if (!first.isRunnable && !holdsUnrunnable(flags)) return false;
  if ((flags & UNLESS_MIGRATING) !== 0 && first.isMigratable) return false;
  if (flags === TARGET_NODE && !holdsForTarget(first, then)) {
    relation.flags = 0;
    return false;
  }
  if (flags === REQUIRED_SAME_NODE && !holdsWhereRequired(first, then)) {
    relation.flags = 0;
    return false;
  }
  if (isStuckStop(first, then)) return false;
  return !first.isOptional || first.isShown || first.isGraphed || isInGraph(first);
}

/**
 * Returns true for the stop of a failed, unmanaged resource if `then` belongs to a clone. Such a stop does not block
 * other clones.
 */
function isStuckStop({ resource, key }: ScheduledAction, then: ScheduledAction): boolean {
  if (resource === undefined || resource === then.resource) return false;
  const isStuck = resource.isFailed && !resource.isManaged && key.endsWith('_stop_0');
  return isStuck && then.resource?.variant === 'clone';
}

/** Returns true if these flags make `then` wait even for an unrunnable `first`. */
function holdsUnrunnable(flags: number): boolean {
  if ((flags & ~(FIRST_BEFORE_THEN | THEN_SHOWS_FIRST | FIRST_SHOWS_THEN)) === 0) return false;
  return (flags & (MIN_RUNNABLE | FIRST_MIGRATES_THEN)) === 0;
}

function holdsForTarget(first: ScheduledAction, then: ScheduledAction): boolean {
  if (then.task === 'migrate_to') return first.node === then.resource?.assigned?.node;
  return first.node === then.node && !first.isOptional;
}

function holdsWhereRequired(first: ScheduledAction, then: ScheduledAction): boolean {
  const areApart = first.node !== undefined && then.node !== undefined && first.node !== then.node;
  return !areApart && !first.isOptional;
}
