export { quorumDeadline, stepQuorum } from './machine.ts';
export { type QuorumDigests, readQuorumVotingOrder } from './orders.ts';
export type {
  QuorumAsk,
  QuorumConfig,
  QuorumEffect,
  QuorumInput,
  QuorumRecord,
  QuorumView,
} from './protocol.ts';
export {
  doesDeviceDecide,
  hasGivenUpDeviceVote,
  isQuorumOnlyWaiting,
  isQuorumAwaitingDevice,
  quorumInfo,
  quorum,
  type QuorumState,
} from './state.ts';
export { wouldBeQuorateAfterSplit, wouldKeepQuorum } from './forecast.ts';
export { quorumView } from './view.ts';
export { dependsOnQuorateMemberships } from './votes.ts';
export { configuredPartitionRules, currentPartitionRules } from './partition-rules.ts';
export { checkQuorumInvariants, checkQuorumRuntimeInvariants } from './invariants.ts';
