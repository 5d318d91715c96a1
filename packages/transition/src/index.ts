export type {
  ActionId,
  FenceGraphAction,
  TransitionGraph,
  GraphAction,
  ResourceGraphAction,
} from './graph.ts';
export { isPowerOffAction } from './graph.ts';
export {
  advanceTransition,
  isFollowUp,
  newTransition,
  walkTransitionGraphAtOnce,
  type TransitionEffect,
  type TransitionEvent,
  type TransitionOutcome,
  type TransitionState,
} from './machine.ts';
export { remainingTransitionActions } from './remaining.ts';
export { describeOperation } from './operation-text.ts';
export { checkTransitionInvariants } from './invariants.ts';
