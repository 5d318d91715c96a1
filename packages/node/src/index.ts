export { distrustedPaths, drilledPaths } from './distrusted-paths.ts';
export { nodeDeadline } from './deadline.ts';
export { stepNode } from './machine.ts';
export { newNodeMachine, type NodeMachine } from './state.ts';
export type { NodeConfig, NodeDisk, NodeEffect, NodeInput } from './protocol.ts';
export { readNodeFencing, type UntestedFencePath, untestedFencePaths } from './fencing-status.ts';
export { hasNodeQdeviceGraceEnded, readNodeQdevice } from './quorum-device.ts';
export { type MemberLossFacts, type NodeLossFacts, readNodeLossFacts } from './node-loss.ts';
export { type FenceQueryTime, readNodeFenceDelay, readNodeFenceRace } from './race.ts';
export {
  readNodeActivity,
  readNodeFencerActivity,
  readNodePowerOnWarnings,
  readNodeResourceRetries,
  readNodeShutdown,
  readNodeMachine,
  readNodeTransition,
  nodePartitionRights,
} from './reading.ts';
export { checkNodeInvariants, checkNodeRuntimeInvariants } from './invariants.ts';
export { pauseWatch } from './pause-watch.ts';
export {
  lastWatchdogDrill,
  watchdogDeviceOf,
  watchdogDrillInput,
  type WatchdogDrillResult,
} from './watchdog-drills.ts';
export { voteOrder } from './vote-order.ts';
export { type AddressLoan, readNodeLoans } from './borrowing/connection.ts';
export type { LoanAddress, LoanResult, LoanTask } from './borrowing/protocol.ts';
