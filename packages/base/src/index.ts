export {
  type AgentName,
  formatAgentName,
  isServiceClass,
  type ServiceClass,
  SYSTEMD_UNIT_TYPES,
  isTimerAgent,
  isTimerUnit,
  JOB_OUTCOMES,
  systemdUnitName,
  UNIT_TIMEOUT_MS_MAX,
} from './values/agent-name.ts';
export { assert, InvariantError, assertNever } from './errors/assert.ts';
export { concatBytes } from './data/bytes.ts';
export { type ClockSources, monotonicClock, monotonicNow, wallClockNow } from './time/clock.ts';
export { md5, sha256 } from './data/digest.ts';
export {
  type DistributionFamily,
  distributionFamily,
  distributionOf,
  environmentFiles,
  fenceAgentInstallAdvice,
  hostInstallAdvice,
  installAdvice,
  localeAdvice,
  OS_RELEASE,
  pacemakerDaemonDirectories,
  postgresDirectories,
  postgresInstallAdvice,
  RED_HAT_POSTGRES,
} from './values/distribution.ts';
export {
  DEFAULT_DISCHARGE_MS,
  DISCHARGE_MS_MIN,
  type OutletTimes,
  outletTimes,
} from './values/discharge.ts';
export { formatDuration, parseDuration, parseDurationLeniently } from './time/duration.ts';
export {
  type CallId,
  callId,
  type NodeId,
  nodeId,
  type NodeName,
  nodeName,
  type ResourceId,
  resourceId,
  sameNodeName,
} from './values/ids.ts';
export {
  CONFIGURATION_ID_RULE,
  isConfigurationId,
  isSecretFileName,
  isXmlName,
  resourceFileName,
} from './values/names.ts';
export {
  isSshPeer,
  parseSshPeers,
  SSH_NODE_KEY_PATH,
  SSH_PEERS_PATH,
  SSH_TRUST_DIRECTORY,
  type SshPeer,
} from './values/ssh-peers.ts';
export { isRecord, isStringList, parseJson } from './data/json-values.ts';
export {
  newToolSocketFraming,
  splitToolSocketMessages,
  type ToolSocketMessage,
  toolSocketMessage,
} from './data/tool-wire.ts';
export { ownValue } from './data/own-value.ts';
export { LOG_EVENTS, type LogEvent } from './logging/log-events.ts';
export type { LogFields } from './logging/log-fields.ts';
export { type Note, note, type LogSeverity } from './logging/note.ts';
export { explainOddCharacter, formatCodePoint } from './text/odd-character.ts';
export {
  errorMessage,
  errorStack,
  hasErrorCode,
  isMissingFileError,
  isOwnLimitError,
} from './errors/text.ts';
export {
  ALERT_EXIT_TEMPORARY,
  handoverAttribute,
  isCanceledMigration,
  MIGRATION_CANCELED,
  OCF,
  OCF_OPERATION_STATUS,
  ocfExitCodeText,
} from './values/ocf.ts';
export { type Prng, prng } from './data/prng.ts';
export { fail, ok, type Result } from './errors/result.ts';
export {
  addScores,
  formatScore,
  INFINITY,
  MINUS_INFINITY,
  parseScore,
  score,
  type Score,
  ZERO_SCORE,
} from './values/score.ts';
export {
  DRBD_SECRET_SETTING,
  isSecretName,
  maskSecretsInMessage,
  maskSecretsInText,
  maskSecretValue,
  secretsInParameters,
  secretsInValue,
  redactSecrets,
  redactSecretValues,
  SECRET_IN_FILE,
  SECRET_MASK,
} from './logging/secret.ts';
export { doubtfulWords } from './logging/doubtful-words.ts';
export {
  harmlessShellCommand,
  harmlessUrls,
  harmlessValue,
  type NamedValue,
} from './logging/harmless.ts';
export { appendItem } from './data/short-list.ts';
export { listOf, plural } from './text/name-list.ts';
export { DIRECT_IO_COMMAND } from './text/direct-io.ts';
export { NEIGHBOR_SCRIPT, neighborQueryScript } from './text/neighbor-script.ts';
export { didYouMean, nearestWord } from './text/nearest-word.ts';
export { parseJsonText } from './text/json-text.ts';
export { findUndecodedText, firstLineWith, INVALID_BYTES, NUL_BYTES } from './text/undecoded.ts';
export {
  instantAfter,
  earliestInstant,
  epochMs,
  type EpochMs,
  instant,
  type Instant,
  milliseconds,
  type Milliseconds,
  timerDelayMs,
} from './time/time.ts';
export {
  formatHelpRows,
  formatProgramHelp,
  type HelpRow,
  type ProgramHelp,
  wrapHelpText,
} from './text/program-help.ts';
// The name under which agents know the type of `log`.
export type { LogSeverity as Severity } from './logging/note.ts';
export {
  COMPARED_TEXT_BYTES_MAX,
  withoutAlignment,
  withoutCommentLines,
} from './text/significant-text.ts';
export { hostNamedPathSearch, shortHostNames } from './text/host-named-paths.ts';
export {
  identifiesService,
  isHostFile,
  isInterpreter,
  isWrapper,
  LIST_PACKAGED_SETTINGS,
  mayBePackaged,
  packagedSettings,
} from './text/service-settings.ts';
export { isLeftoverFile } from './text/leftover-files.ts';
export {
  CHECK_NOTICES,
  CHECK_RECOVERIES,
  type CheckAnswer,
  type CheckNotice,
  type CheckPostponement,
  type CheckRecovery,
  clientFailureOf,
  postponementAfter,
} from './values/check-answer.ts';
export {
  CHECK_KINDS,
  checkedHostOf,
  type CheckKind,
  checkKindOf,
  type CheckTarget,
  type NetworkCheckTarget,
  parseCheck,
  parseNetworkCheck,
} from './values/check-target.ts';
export { splitServiceWords } from './text/service-words.ts';
export { parseProcessStat } from './text/process-stat.ts';
export { quoteShellWord, shellLine } from './text/shell-quoting.ts';
export { quadletAdvice, runsCompose, runsContainerEngine } from './text/container-units.ts';
export {
  isBelow,
  isRemoteType,
  type Mount,
  readMounts,
  unescapeMountField,
  visibleMount,
} from './mount-table.ts';
export {
  formatNeeds,
  LIVE_MIGRATION,
  type Need,
  parseNeeds,
  PREFLIGHT_FAILED,
  UNKNOWN_DIGEST,
} from './values/agent-needs.ts';
export {
  describePostgresModule,
  FIND_MISSING_POSTGRES_MODULES,
  postgresContentsScript,
  postgresModuleFile,
} from './values/postgres-modules.ts';
export {
  BUILT_IN_FENCE_AGENTS,
  fenceAgentFacts,
  type FenceAgentFacts,
  type FenceAgentKind,
} from './values/fence-agents.ts';
export { isAddressAgent, isFilesystemAgent, isStorageAgent } from './values/agent-kinds.ts';
export { isBlockStorageAgent } from './values/storage-agents.ts';
export { knownDatabases, LOCAL_DATA } from './values/databases.ts';
export { isGuestAgent } from './values/guest-agents.ts';
export { copyJournalIn, FILE_BACKUPS, LISTED_FILES_MAX } from './values/file-copies.ts';
export { RENUMBER_ADVICE, RENUMBER_MARKER_PATH } from './values/renumbering.ts';
export { describeSpaceTrend, nextSpaceTrend, type SpaceTrend } from './data/space-trend.ts';
export {
  type Attachment,
  type ClientPlace,
  closestOverlap,
  farthestFromClients,
  hasParentInterface,
  type IpInterface,
  isGuestPort,
  lowerInterfaces,
  type Overlap,
  overlapOf,
} from './network/cables.ts';
export {
  isPostgresRoleSetting,
  POSTGRES_FILE_VALUE,
  POSTGRES_IS_RAISED,
  POSTGRES_RECOVERY_SETTINGS,
  quotePostgresText,
} from './values/postgres-settings.ts';
export { formatPostgresAddresses, readPostgresAddresses } from './values/postgres-addresses.ts';
export {
  type CabledReplica,
  type Cabling,
  findClientsBehindOneSwitch,
  findSeparateLink,
  findSharedCable,
  findSingleRingPath,
  type LossEffect,
  lossEffect,
  type NetworkLoss,
} from './network/losses.ts';
export { COMMON_TASKS_HELP } from './text/common-tasks.ts';
export { bracketIpv6 } from './text/bracket-ipv6.ts';
export { LOAN_RECORD_KIND, type LoanAction, type LoanRecord } from './values/address-loan.ts';
