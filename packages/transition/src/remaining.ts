/** Determines what an aborted transition has left to do. */
import type { GraphAction } from './graph.ts';
import { isFollowUp, type TransitionState } from './machine.ts';

/** Returns the actions in flight of an aborted transition, and the post-notifications that it may still fire. */
export function remainingTransitionActions(state: TransitionState): readonly GraphAction[] {
  const steps = new Set([
    ...[...state.steps.values()].filter(({ standing }) => standing === 'in-flight'),
    ...state.ready.filter(({ action }) => isFollowUp(action)),
  ]);
  for (const { dependants } of steps) {
    for (const next of dependants)
      if (next.action.kind === 'pseudo' || isFollowUp(next.action)) steps.add(next);
  }
  return [...steps].map(({ action }) => action).filter(({ kind }) => kind !== 'pseudo');
}
