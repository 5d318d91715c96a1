/** The invariants of a transition. The check visits every action, so the daemon does not run it. */
import { INFINITY, InvariantError } from '@holdfast/base';
import type { GraphAction } from './graph.ts';
import type { TransitionState } from './machine.ts';

/** Checks all invariants of a transition. */
export function checkTransitionInvariants(state: TransitionState): void {
  let inFlight = 0;
  let operations = 0;
  for (const { action, standing } of state.steps.values()) {
    if (standing === 'waiting') continue;
    checkInputs(state, action);
    if (standing !== 'in-flight') continue;
    inFlight += 1;
    if (action.kind === 'resource') operations += 1;
  }
  if (inFlight !== state.inFlight || operations !== state.operations.total)
    throw new InvariantError(
      `the counters match the actions in flight: ${inFlight} actions counted as ${state.inFlight}, ${operations} operations counted as ${state.operations.total}`,
    );
  if (state.isFinished && inFlight > 0)
    throw new InvariantError(`a finished transition has no action in flight: ${inFlight} actions`);
  checkReadyActions(state);
  checkLimits(state);
}

function checkInputs({ steps }: TransitionState, action: GraphAction): void {
  for (const id of action.after) {
    const input = steps.get(id);
    if (input === undefined || input.standing === 'waiting' || input.standing === 'in-flight')
      throw new InvariantError(
        `an action starts only after all its inputs have completed: action ${action.id}, input ${id}`,
      );
    if ((input.standing === 'failed' || input.isBehindFailure) && !isPostNotification(action))
      throw new InvariantError(
        `only a post-notification follows a failed action: action ${action.id}, input ${id}`,
      );
  }
}

/** Returns true for a clone's `post` notification or one of the pseudo-actions around it (C6.5.7). */
function isPostNotification(action: GraphAction): boolean {
  const isNotification = action.kind === 'resource' && action.task === 'notify';
  return action.priority >= INFINITY && (isNotification || action.kind === 'pseudo');
}

function checkReadyActions(state: TransitionState): void {
  let previous = -1;
  for (const { action, standing, place } of state.ready) {
    if (standing !== 'waiting' || place <= previous || state.postponed.has(action.id))
      throw new InvariantError(
        `an action is ready only once, and only before it starts: action ${action.id} is ${standing}`,
      );
    previous = place;
    checkInputs(state, action);
  }
}

function checkLimits({ limits, operations }: TransitionState): void {
  if (limits.batchLimit > 0 && operations.total > limits.batchLimit)
    throw new InvariantError(
      `the operations in flight do not exceed batch-limit: ${operations.total} of ${limits.batchLimit}`,
    );
  for (const [node, count] of operations.jobs) {
    const limit = limits.jobs.get(node);
    if (limit !== undefined && count > limit)
      throw new InvariantError(
        `the operations on a node do not exceed its job limit: ${count} of ${limit} on ${node}`,
      );
  }
}
