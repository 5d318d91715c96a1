export { fencerDeadline, fencer, stepFencer } from './machine.ts';
export type { FencerEffect, FencerInput } from './protocol.ts';
export type { FencerState } from './state.ts';
export { fenceDevicesInUse, fencerActivity } from './view.ts';
export { checkFencerInvariants, checkFencerRuntimeInvariants } from './invariants.ts';
