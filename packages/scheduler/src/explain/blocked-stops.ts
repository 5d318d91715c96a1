/** Finds the stops that are required but will not run in this transition, and their causes. */
import type { NodeName } from '@holdfast/base';
import { primitivesOf } from '@holdfast/status';
import type { ScheduleCalculation } from '../calculate.ts';
import { feasibleScheduledActions } from '../output/feasible.ts';
import { actionInputsOf } from '../output/graph.ts';
import { actionLabelOf } from '../output/names.ts';
import type { ScheduledAction } from '../work/action.ts';
import { actionsOf } from '../work/action-index.ts';
import { type DecisionCause, distinctCauses, ruleCause, stating } from './cause.ts';
import { blockersOf, heldActionCauses } from './held-actions.ts';
import { unmanagedCause } from './option-causes.ts';

export type BlockedScheduledStop = {
  /** The id of the primitive or instance. */
  readonly resource: string;
  readonly node: NodeName;
  /** The causes that block the stop. Never empty. */
  readonly causes: readonly DecisionCause[];
};

/**
 * Returns the blocked stops. A stop is blocked if it is unrunnable, if it waits for an action that never runs (such
 * as the stop of an unmanaged group member), or if it waits for itself through an ordering loop.
 */
export function blockedScheduledStops(
  calculation: ScheduleCalculation,
): readonly BlockedScheduledStop[] {
  const running = actionsThatRun(calculation);
  return calculation.cluster.resources
    .flatMap(primitivesOf)
    .filter(({ isManaged }) => isManaged)
    .flatMap((part) => {
      const stops = actionsOf(part).filter(({ task }) => task === 'stop');
      return part.active.flatMap((node) => {
        const here = stops.filter((stop) => stop.node === node);
        const stop = here.find(({ isOptional }) => !isOptional);
        if (stop === undefined || here.some(({ id }) => running.has(id))) return [];
        return [
          { resource: part.id, node: node.name, causes: causesOf(calculation, running, stop) },
        ];
      });
    });
}

/** Returns the IDs of the actions that will run if every action succeeds. */
function actionsThatRun({ graph }: ScheduleCalculation): ReadonlySet<number> {
  const sequence = feasibleScheduledActions(graph, graph.implied);
  const missing = new Map<number, number>();
  const followers = new Map<number, number[]>(sequence.actions.map(({ id }) => [id, []]));
  const running = new Set<number>();
  for (const action of sequence.actions) {
    const inputs = actionInputsOf(sequence, action);
    missing.set(action.id, inputs.length);
    if (inputs.length === 0) running.add(action.id);
    for (const id of inputs) followers.get(id)?.push(action.id);
  }
  // The loop also visits the IDs that are added during iteration.
  for (const id of running) {
    for (const follower of followers.get(id) ?? []) {
      const left = (missing.get(follower) ?? 0) - 1;
      missing.set(follower, left);
      if (left === 0) running.add(follower);
    }
  }
  return running;
}

function causesOf(
  calculation: ScheduleCalculation,
  running: ReadonlySet<number>,
  stop: ScheduledAction,
): readonly DecisionCause[] {
  const recorded = stop.isRunnable ? [] : heldActionCauses(calculation.cluster, stop);
  if (recorded.some(({ isLink, kind }) => isLink !== true && kind !== 'constraint'))
    return recorded;
  const causes: DecisionCause[] = [];
  const reached = new Set([stop]);
  for (const action of reached) {
    const awaited = awaitedBy(calculation, action).filter(({ id }) => !running.has(id));
    if (awaited.length === 0) causes.push(...rootCauses(calculation, action, stop));
    for (const each of awaited) reached.add(each);
  }
  if (causes.length > 0) return distinctCauses([...recorded, ...causes]);
  return [ruleCause('order-loop')];
}

function awaitedBy(
  { graph, work }: ScheduleCalculation,
  action: ScheduledAction,
): readonly ScheduledAction[] {
  const { resource } = action;
  if (resource?.variant === 'primitive' && !resource.isManaged) return [];
  if (!action.isRunnable) return blockersOf(action);
  const ids = graph.implied.get(action.id) ?? actionInputsOf(graph, action);
  return ids.flatMap((id) => work.actions[id - 1] ?? []);
}

function rootCauses(
  { cluster }: ScheduleCalculation,
  action: ScheduledAction,
  stop: ScheduledAction,
): readonly DecisionCause[] {
  const { resource, task } = action;
  const unmanaged = resource && unmanagedCause(cluster, resource);
  if (resource !== undefined && unmanaged !== undefined) {
    const stated = stating({
      kind: 'unmanaged',
      resource: resource.id,
      task,
      because: unmanaged.statement,
    });
    return [{ ...unmanaged, ...stated, unmanaged: resource.id }];
  }
  const own = heldActionCauses(cluster, action);
  if (action === stop) return own.length > 0 ? own : [ruleCause('stop-unrunnable')];
  return [ruleCause('awaits-action', '', actionLabelOf(action)), ...own];
}
