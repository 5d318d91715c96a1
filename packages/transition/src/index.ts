export type { ActionId, TransitionGraph, GraphAction, ResourceGraphAction } from './graph.ts';
export {
  advanceTransition,
  newTransition,
  walkTransitionGraphAtOnce,
  type TransitionEffect,
  type TransitionEvent,
  type TransitionState,
} from './machine.ts';
export { describeOperation } from './operation-text.ts';
export { checkTransitionInvariants } from './invariants.ts';
