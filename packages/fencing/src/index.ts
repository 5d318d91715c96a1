export { canSwitchOn, fenceAgentAction, hasCustomPowerCommands } from './actions.ts';
export { effectiveFenceAction } from './configured-actions.ts';
export { arbitratorPlacementWarnings } from './arbitrator-placement.ts';
export {
  everyFenceDevice,
  fenceLevelsFor,
  machineSuffix,
  REPLACED_ATTRIBUTE,
  readFencingConfig,
} from './configuration.ts';
export { randomFenceDelay } from './delays.ts';
export {
  isRetryableFencingFailure,
  fenceAgentDelayMs,
  fenceDeviceActionLimit,
  fenceDeviceTimeoutMs,
  fenceDeviceParametersFor,
  fenceDeviceTries,
  haveDifferentRedfishSystems,
  cutsOnlyAccess,
} from './device.ts';
export {
  fenceDeviceFallsBackToStatus,
  parseHostList,
  parseHostMap,
  isTargetListed,
  deviceKnowsTarget,
} from './hosts.ts';
export type {
  FenceAgentRun,
  FenceAction,
  FenceDevice,
  FenceLevel,
  DeviceLevel,
  FenceOrder,
  FenceRetrySlots,
  FencingConfig,
  FencerResult,
  FencerProgress,
  ProvenBy,
  SbdDiskId,
} from './fencer-types.ts';
export {
  deviceAddress,
  deviceHost,
  deviceKindOf,
  failsTogetherWith,
  isNetworkSwitch,
  isSentPerPlug,
  isWiredTo,
  normalizeOutlet,
  outletsOf,
  plugsOf,
  splitPlugs,
  switchingDevicesOf,
  targetsOf,
} from './hardware.ts';
export { hypervisorGuests, isOwnHypervisor } from './hypervisors.ts';
export { completedFenceLevels, fencingTopologyCommand } from './verify/supplies.ts';
export { fenceHeadStartMs, firstFenceWait, waitOfFenceLevel } from './level-wait.ts';
export { findMisassignments, misassignmentOf } from './misassigned.ts';
export { deniedLoginRetryMs } from './login-retry.ts';
export {
  isCheckedRarely,
  type PowerQueryKind,
  powerQueryKindOf,
  withAgentKinds,
} from './power-queries.ts';
export {
  FENCE_DEVICE_STATUS_EXIT,
  proofKindOf,
  supportsFenceStatus,
  isManualFenceDevice,
  isPowerSwitch,
  isSbdFenceDevice,
  isWatchdogFenceDevice,
  fenceDeviceLeavesTargetOff,
  fenceDeviceOffCommand,
  TRUST_EXIT_CODE,
} from './proof.ts';
export { type RaceCut, forecastRace, type RaceForecast } from './race.ts';
export { deriveSafeFenceDelay, offInFlightMs, type SafeFenceDelay } from './safe-delay.ts';
export {
  addedFenceDelayMs,
  fenceTurnAgainst,
  type FenceYield,
  fenceYieldMs,
  type FencingPair,
  longestFenceTurnMs,
  planFenceYield,
  priorityTieDelayMs,
  withAddedDelay,
} from './turns.ts';
export { withSafeFenceDelay } from './set-delay.ts';
export {
  fenceBudgetMs,
  impliedFenceLevels,
  fencePlanFor,
  IMPLIED_WATCHDOG,
  withUntrustedSbdLast,
} from './topology.ts';
export {
  watchdogFencingTimeConflicts,
  watchdogFencingWarnings,
  watchdogFencingWaitMs,
} from './watchdog.ts';
export { agentDischargeParameters, levelDischargeMs, outletTimesOf } from './discharge.ts';
export { FENCING_PARAMETERS, type FencingParameter } from './parameters.ts';
export {
  isMissingFenceMeans,
  newCibFaults,
  cibFaultsWithArbitrator,
  verifyCibWithFencing,
  verifyFencing,
} from './verify/verify.ts';
export type { FencingRingTimes } from './watchdog.ts';
export type { FencingSurroundings } from './verify/live-cluster.ts';
export {
  checkSbdWatch,
  type SbdAnnouncement,
  sbdDeliveryProblem,
  sbdDevicePaths,
  type SbdWatchFinding,
  unwatchedSbdPaths,
} from './sbd-watch.ts';
export { type RingLayout, ringLayoutWarnings } from './ring-layout.ts';
export { ringAddressFaults } from './verify/ring-addresses.ts';
export { maintenanceRefusal } from './maintenance.ts';
export { withSafeHeadStart } from './head-start.ts';
export { redundancyOf } from './redundancy.ts';
export { drillKey, machineDrillKey } from './drill-key.ts';
export { ADD_FENCING } from './verify/unfenced.ts';
