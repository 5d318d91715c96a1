/**
 * A DC that has asked for a term decides nothing until it is delivered. An order sent right behind it could be
 * carried out while the ring breaks, although a member has received neither.
 */
import { type ControllerState, hasOtherMembers } from '../state.ts';

export function isTermAwaited(state: ControllerState): boolean {
  const { view, transitionRunner } = state;
  if (view.kind !== 'agreed' || view.authoritative) return false;
  return transitionRunner.termAsked === view.id && hasOtherMembers(state);
}
