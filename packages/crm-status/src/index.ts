export {
  activeNodesOf,
  activeNodesOfParts,
  activePrimitives,
  readClusterFromXml,
  runningOn,
  type ShellActiveNode,
} from './active-nodes.ts';
export { type FailoverStep, failoverSteps } from './failover-steps.ts';
export { type DaemonLogLine, type Failover, failoversInLog, logFieldsOf } from './failovers.ts';
export { fenceHistoryLine } from './fence-line.ts';
export {
  failedFenceLines,
  fenceProofSentence,
  formatAge,
  powerEvidenceLines,
  withFailedAttempts,
} from './fence-text.ts';
export { fitStatusText } from './fit-status.ts';
export {
  isStatusNodeWrong,
  liveDownServices,
  borrowerOf,
  neededProblemDetails,
  type ProblemDetails,
  showsStatusProblems,
  type StatusProblem,
} from './problem-detection.ts';
export { fencedFailureText, subjectNotices } from './resource-notices.ts';
export {
  estimateText,
  failoverLines,
  failoverSummary,
  type FailoverVerdict,
  failoverVerdict,
  unprovenStepText,
  readinessCauseText,
} from './readiness-text.ts';
export { STATUS_ARGUMENTS, STATUS_OPTIONS, STATUS_WORDS } from './status-table.ts';
export {
  cibFileStatusText,
  type CrmStatus,
  crmStatusText,
  type StatusWithFindings,
} from './status-text.ts';
export {
  type CrmStatusInput,
  type CrmStatusView,
  crmStatusView,
  parseSimpleStatusArguments,
  showsServices,
} from './status-view.ts';
export { type ManualMove, manualMoves } from './manual-moves.ts';
export { failurePolicyNotes } from './failure-policy.ts';
export { EXPLAINED_CODES, isExplainedFinding, warningLines } from './findings-text.ts';
export {
  findPatchRecord,
  isPatchRunning,
  PATCH_CHANGE,
  PATCH_DIRECTORY,
  PATCH_OUTPUT_PATH,
  patchProgress,
  patchStepTitles,
  recordedPatch,
} from './changes/patch.ts';
export {
  CHANGE_RECORDS_PATH,
  type ChangeIdentity,
  type ChangeOwner,
  type ChangeRecord,
  type ChangeRecords,
  CLUSTER_SUBJECT,
  delegatedChangeText,
  isSameChange,
  NO_CHANGE_RECORDS,
  parseChangeRecords,
  runningChangeText,
  recipeChange,
  SETUP_DIRECTORY,
  unfinishedChangeAdvice,
  unfinishedChangeChoices,
} from './changes/record.ts';
export { incidentText, serviceNames } from './services/incident-text.ts';
export { serviceOverview } from './services/overview.ts';
export { type ServiceState, serviceStates } from './services/state.ts';
export { outagesText, recentOutagesText } from './services/table.ts';
export { type HostInterface, LIST_INTERFACES, parseHostInterfaces } from './host-interfaces.ts';
export { quorumLines } from './quorum-text.ts';
export { clockText, momentText } from './time-text.ts';
