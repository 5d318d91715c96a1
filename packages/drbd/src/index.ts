export {
  drbdRecordsDirectory,
  type DrbdAloneTime,
  drbdAloneTimesPath,
  noteDrbdAloneTime,
  parseDrbdAloneTimes,
} from './alone-times.ts';
export {
  describeDrbdFailure,
  type DrbdCommandEnd,
  type DrbdGenerationsByResource,
  type DrbdHost,
  explainDrbdFailure,
  readDrbdCopies,
  readDrbdGenerations,
  readDrbdHostRoot,
  readDrbdResourceGenerations,
  readDrbdResources,
  readDrbdStatus,
} from './ask.ts';
export { type DrbdBackup, drbdBackupCommands, planDrbdBackup } from './backup.ts';
export type { DrbdResource } from './conf.ts';
export {
  type DrbdCopy,
  type DrbdPairState,
  type DrbdRecovery,
  drbdUnsyncedBytes,
  hasRoomForDrbdCopy,
  judgeDrbdPair,
  planDrbdRecovery,
} from './copies.ts';
export { formatDrbdEndpoint, setDrbdAddress, setDrbdDiskPath, setDrbdOption } from './edit.ts';
export { DRBD_DIGEST, DRBD_LINK_OPTIONS, type DrbdLink, parseDrbdLink } from './link.ts';
export {
  checkNextKernelForDrbd,
  describeDrbdModuleProblem,
  DRBD_KERNEL_CHECK_MS,
} from './module.ts';
export { hasDrbdSecret, HIDDEN_DRBD_SECRET, hideDrbdSecrets } from './secret.ts';
export {
  type DrbdCopyProblem,
  type DrbdObservedCopy,
  findDrbdCopyProblems,
  findDrbdStalls,
} from './copy-problems.ts';
export {
  compareGenerations,
  type DrbdGenerations,
  isNewGeneration,
  parseGenerations,
} from './generations.ts';
export { drbdInFlightPath, hasDrbdWritesInFlight, watchDrbdHostProgress } from './in-flight.ts';
export { describeDrbdProblem, describeDrbdRepair } from './problem-text.ts';
export { describeDrbdProgress, formatVolumeBytes } from './progress-text.ts';
export { type DrbdTrust, findDrbdPeerWithNewerData, scoreDrbdPromotion } from './promotion.ts';
export {
  type DrbdProgress,
  type DrbdStatus,
  isDrbdAwaitingFence,
  isDrbdConnected,
} from './status.ts';
export {
  type DrbdProblem,
  findDrbdProblems,
  isDrbdDiskLost,
  isDrbdInSync,
  isDrbdUpToDate,
  isDrbdVerifying,
} from './sync.ts';
export { drbdSetupWarnings, drbdSyncWarnings } from './sync-warnings.ts';
export {
  DRBD_DEFAULT_PING_TIMEOUT,
  DRBD_TUNING,
  type DrbdSetting,
  findMissingDrbdTuning,
  formatDrbdSetting,
} from './tuning.ts';
export { readDrbdVolumeFacts } from './volume-facts.ts';
export {
  drbdAttachDelayMs,
  type DrbdFailedDisk,
  drbdFailedDiskPath,
  hasDrbdGoodPeer,
  hasDrbdOutlivedPeerDisk,
  isDrbdDiskAbandoned,
  isDrbdServingPrimary,
  mayAttachDrbdFailedDisk,
  noteDrbdFailedDisk,
  parseDrbdFailedDisk,
} from './failed-disk.ts';
export {
  chooseDrbdStallAction,
  DRBD_DISK_TIMEOUT_MS,
  type DrbdDiskTest,
  type DrbdWait,
  watchDrbdProgress,
} from './stall.ts';
export { parseDrbdJson } from './setup-status.ts';
export { drbdYieldPath, hasDrbdTwoPrimaries } from './handover.ts';
export { DRBD_GUARD_POLICY, DRBD_HANDLER_DIRECTORY, drbdGuardSettings } from './guard.ts';
export {
  describeDrbdGuardFailure,
  type DrbdGuardPlan,
  findDrbdGuardGaps,
  inspectDrbdGuard,
  withDrbdConf,
} from './guard-host.ts';
export {
  describeDrbdGuardLines,
  describeDrbdGuardRecord,
  DRBD_GUARD_REASON,
  type DrbdGuardRecord,
  drbdGuardRecordPath,
  readDrbdGuardRecord,
} from './guard-record.ts';
export {
  type MarkedDisk,
  type CopyState,
  HAS_METADATA,
  usableBytes,
  markCommand,
  hasMarkCommand,
  readFlagsCommand,
  parseCopyState,
  markUpToDateCommand,
  removeMetadataCommands,
  undoMetadataCommands,
} from './disk-metadata.ts';
