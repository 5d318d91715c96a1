export {
  type Cluster,
  type ClusterStatusOptions,
  type FailedOperation,
  type StatusFinding,
  noteStatusRecheck,
  resourceStatusNodeKey,
} from './model/cluster.ts';
export { type ClusterNode, hasAvailableNodeStatus, JOINED_WITHOUT_QUORUM } from './model/node.ts';
export {
  type AllowedNodes,
  type ResourceStatusRole,
  type ClusterResource,
  type AllowedNode,
  resourceStatusRoleRank,
  type BundleReplica,
  variantRank,
  type ResourceOperation,
  type ScoreCause,
  type ScoreColocation,
  type ScoreTerm,
} from './model/resource.ts';
export { decideNextRole } from './next-role.ts';
export { activeNodeCount, blockResource, currentNode } from './read/active.ts';
export {
  addAllowedScore,
  addRawScores,
  addNodeScore,
  addScoreEverywhere,
  copyStatusAllowedNode,
  copyStatusAllowedNodes,
  newAllowedNode,
  recordScoreChange,
  setAllowedScore,
} from './read/allowed-nodes.ts';
export {
  describeClusterStatus,
  countInstances,
  describeDisabledInstanceStatus,
  statusBulletLine,
} from './lines/cluster-lines.ts';
export {
  statusTimeText,
  failedOperationText,
  historyExitCodeText,
  describeFailedOperationStatus,
  operationStatusText,
} from './lines/failure-lines.ts';
export {
  everyTicket,
  describeFailCountStatus,
  describeOperationHistory,
  historyOperationName,
  type ShownHistory,
  shownStatusHistories,
  describeTicketStatus,
} from './lines/history-lines.ts';
export {
  resourceStatusAgent,
  isResourceActive,
  isSeenActive,
  pendingOperationStatusText,
  primitiveName,
  describePrimitiveStatus,
  resourceStatusRoleText,
  type StatusDescriptionOptions,
} from './lines/primitive-line.ts';
export {
  describeNodeStatus,
  describeStatusByNode,
  type NodeDetails,
  nodeStatusName,
  shownStatusResourcesOn,
} from './lines/node-lines.ts';
export { describeResourceStatus } from './lines/resource-lines.ts';
export {
  DEFAULT_MONITORS_MARK,
  isDefaultMonitor,
  isMonitorOfRole,
  isRecurringOperation,
  needsDefaultMonitors,
  unusedIntervalS,
  withDefaultMonitors,
} from './read/default-monitors.ts';
export { nodeHealthStatusOf } from './read/health.ts';
export { compareNodeNames } from './read/names.ts';
export { sortHistoryEntries, lastStartAndStop } from './read/history-order.ts';
export {
  compareHistoryDigests,
  digestOfParameters,
  historyRestartDigestFor,
  hasSameSecureDigest,
  hasNewSecureDigest,
  oldSecureDigest,
} from './read/digests.ts';
export { effectiveFailCount, failCountWithLaunched, rawFailCount } from './read/fail-counts.ts';
export { hasFailedParametersChanged } from './read/expiry.ts';
export {
  canFenceNode,
  isFencingAvailable,
  hasUnreachableNodeStatus,
  markNodeStatusUnclean,
  addStopFinding,
} from './read/fencing.ts';
export {
  isResourceFenceReason,
  parseResourceFenceReason,
  REQUESTED_FENCE_REASON,
  TICKET_FENCE_REASON,
} from './model/fence-reason.ts';
export { guestConnectionOf, usesRemoteAgent, hasRemoteNode } from './read/guests.ts';
export { findResource } from './read/instance-choice.ts';
export { findConfiguredOperation, isOperationDisabled, parseIntervalMs } from './read/intervals.ts';
export { insertSorted, stableMergeSort } from './read/merge-sort.ts';
export { clusterStatusTimeMs } from './read/node-entries.ts';
export { isShutdownRequested } from './read/node-states.ts';
export { statusOnFailText } from './read/on-fail.ts';
export {
  addressByHost,
  instanceParameters,
  isReachedByHost,
  hasSameParametersEverywhere,
  operationParameters,
  operationOptionsOf,
  ownOperationParameters,
  operationTimeoutMs,
} from './read/parameters.ts';
export { readClusterStatus } from './read/read-cluster.ts';
export {
  bundleOf,
  everyResourcePart,
  needsFencing,
  primitivesOf,
  resourceStatusTargetRole,
  topAncestorOf,
} from './read/meta-attributes.ts';
export { statusWithAssumedDigests } from './assumed-digests.ts';
export { findScheduledResource, resolveResourceReference, resourcesOfSet } from './references.ts';
export { withFrozenResources } from './frozen-resources.ts';
export { type FailureBan, retriableFailureBans } from './failure-bans.ts';
export { hasRecoverableFailure } from './read/recoverable-failures.ts';
export { isDegraded } from './read/remap.ts';
export { hasEqualPriorities, priorityFencingDelay } from './priority-fencing.ts';
export {
  placementAttributeNode,
  type PlacementPreference,
  placementPreferences,
} from './location-preferences.ts';
export { type DownService, downServices, downServiceText } from './outage/down-services.ts';
export { needsAllCopies, nodesWithoutPromotion } from './outage/outdated-copies.ts';
export { describeUnableNode, isKeptOffNode, isUnableToServe } from './outage/unable-nodes.ts';
export { activeWithoutTicket, type FencingCulprit, fencingCulprits } from './fencing-culprits.ts';
export {
  FENCE_LIMIT_PREFIX,
  FENCE_LIMITS_SUSPENDED,
  type FenceLimitPlacement,
  isFencingWithheld,
} from './read/fence-limits.ts';
export {
  addressParameters,
  CLIENT_LINK_PREFIX,
  type ClientLinkState,
  clientLinkState,
  floatingAddresses,
  reachedNodes,
  followsLink,
  formatSeparation,
  isAddressAgent,
  isLinkedAgent,
  isUsableClientLink,
  linkedResources,
  type Separation,
  SEPARATION_PREFIX,
  separationOf,
  tiedResources,
} from './service/addresses.ts';
export { eligibleBorrowers, isLoanUnmanaged, isUnprobedOn } from './service/borrowers.ts';
export type { HoldReason, ResourceHold } from './model/node-and-resource.ts';
export { HOLD_PREFIX, resourceHolds } from './service/holds.ts';
export {
  FAST_CHECK_PREFIX,
  type FastCheckState,
  HOT_STANDBY_LIMIT_MS_MIN,
  type HotStandby,
  hotStandbys,
  isHotStandby,
  hotStandbyState,
  isInstanceRunning,
  publishedFastCheck,
} from './service/hot-standby.ts';
export { isMigrating } from './service/migration.ts';
export { withNeededResources } from './outage/dependencies.ts';
export {
  type CheckedService,
  checkedPrograms,
  checkedServices,
  isOwnHost,
  movedResource,
} from './service/checks.ts';
export { type CheckFailure, checkFailures } from './service/check-failures.ts';
export { isFilesystem, isProgram, needsStorage } from './service/parts.ts';
export { allowedStartMs, START_TIME_MS } from './service/start-time.ts';
export { onFailOf } from './read/on-fail.ts';
export { isProbeEntry } from './read/history-reading.ts';
export { isLastFailure, recordedResourceName } from './read/recoverable-failures.ts';
export { type ReplicatedResource, replicatedResources } from './replicated.ts';
export { intendedStops } from './outage/intended-stops.ts';
export { awaitsRebuild, isRestored, RESTORED_PROPERTY } from './restored.ts';
export { endStandbyCommand, UNPREPARED_ATTRIBUTE } from './unprepared.ts';
export {
  type ClusterService,
  clusterServices,
  placedResourceOf,
  serviceNameOf,
  isMonitoringAgent,
  serviceResourceIds,
} from './service/services.ts';
export { isHotStandbySetup, listSetups, type Setup } from './service/setups.ts';
export {
  checkTargetText,
  failedOperationName,
  programName,
  resourceFailureText,
} from './service/failure-text.ts';
export { isDeclaredHarmless, metaList, needsFailover } from './service/failover-options.ts';
