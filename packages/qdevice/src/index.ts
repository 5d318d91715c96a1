export { hasExclusiveQdeviceVote } from './client/grace.ts';
export { stepQdeviceClient } from './client/machine.ts';
export type {
  QdeviceCast,
  QdeviceClientConfig,
  QdeviceClientEffect,
  QdeviceClientInput,
  QdeviceHeuristicsConfig,
} from './client/protocol.ts';
export {
  qdeviceGraceEnd,
  newQdeviceClient,
  qdeviceClientDeadline,
  type QdeviceClientState,
  qdeviceVoteEnd,
} from './client/state.ts';
export {
  decodeQdeviceMessage,
  encodeQdeviceMessage,
  type QdeviceDecodeFault,
} from './wire/codec.ts';
export {
  makeQdeviceFrameReader,
  type QdeviceFrame,
  type QdeviceFrameReader,
  readQdeviceFrame,
  readQdeviceFrames,
} from './wire/frames.ts';
export type { QdeviceMessage, QdeviceMessageKind, QdeviceMessageOf } from './wire/messages.ts';
export {
  QDEVICE_ERROR,
  type QdeviceAlgorithm,
  type QdeviceHeuristics,
  type QdeviceTieBreaker,
  type QdeviceTlsSupport,
  type QdeviceVote,
} from './wire/values.ts';
export { QNETD_MAX_MESSAGE_BYTES, REMEMBERS_VOTES_OPTION } from './server/introduction.ts';
export { qnetd, qnetdDeadline, stepQnetd } from './server/machine.ts';
export { qnetdRecords } from './server/old-votes.ts';
export type { QnetdClusterRecord, QnetdEffect, QnetdInput } from './server/protocol.ts';
export type { QnetdState } from './server/state.ts';
export { type QnetdClusterView, type QnetdNodeView, qnetdView } from './server/view.ts';
export {
  checkQdeviceClientInvariants,
  checkQdeviceClientRuntimeInvariants,
} from './client/invariants.ts';
export {
  checkArbitratorInvariants,
  checkArbitratorRuntimeInvariants,
} from './server/invariants.ts';
export { canYieldVote } from './client/yielding.ts';
export { wouldWinArbitration } from './server/forecast.ts';
