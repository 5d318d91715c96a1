export { decideFencePeer, FENCE_PEER_FAILED } from './fence-peer.ts';
export { FENCE_PEER_EXIT } from './fencing.ts';
export { synchronizedMetadata } from './generations.ts';
export { nextDrbdDeadline, stepDrbd } from './machine.ts';
export { type BootOptions, bootDrbd, type DrbdState, isValidDiskSize } from './state.ts';
export { type DrbdNodeStatus, drbdStatus, formatDump, formatProcDrbd } from './status.ts';
export {
  BLOCK_BYTES,
  type CommandResult,
  type DeviceErrorCode,
  type DeviceRequest,
  type DiskCondition,
  type DiskState,
  type DrbdConfig,
  type DrbdEffect,
  type DrbdInput,
  type DrbdMessage,
  type FencingPolicy,
  type InjectedBug,
  type Metadata,
} from './types.ts';
export { checkDrbdInvariants } from './invariants.ts';
