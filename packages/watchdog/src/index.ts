export {
  type WatchdogGuardEnding,
  newWatchdogGuard,
  watchdogGuardDeadline,
  type WatchdogGuardEffect,
  type WatchdogGuardInput,
  type WatchdogGuardState,
  type WatchdogSlotState,
  stepWatchdogGuard,
} from './keeper.ts';
export {
  endIdleLease,
  type Lease,
  type LeaseEffect,
  newLeaseState,
  type LeaseState,
  renewLease,
  type WatchdogPartitionRights,
} from './lease.ts';
export {
  type WatchdogSettings,
  readWatchdogSettings,
  SOFTDOG,
  splitWatchdogDisks,
  watchdogFileText,
} from './settings.ts';
export {
  type WatchdogTimes,
  impossibleTimes,
  leastWatchdogWaitMs,
  WATCHDOG_FACTOR,
} from './times.ts';
export { sbdDisksToRead, sbdDisksToWrite } from './disk-counts.ts';
export {
  checkKeeperInvariants,
  checkKeeperRuntimeInvariants,
  checkLeaseInvariants,
} from './invariants.ts';
