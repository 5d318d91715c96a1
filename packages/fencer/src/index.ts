export { fencerDeadline, fencer, stepFencer } from './machine.ts';
export type { FencerCluster, FencerEffect, FencerInput, VoteOrder } from './protocol.ts';
export type { FencerState } from './state.ts';
export { fenceDevicesInUse, fencerActivity, powerOnWarnings } from './view.ts';
export { checkFencerInvariants, checkFencerRuntimeInvariants } from './invariants.ts';
