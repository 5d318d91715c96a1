export {
  type AgentName,
  formatAgentName,
  isServiceClass,
  type ServiceClass,
  SYSTEMD_UNIT_TYPES,
  systemdUnitName,
} from './agent-name.ts';
export { assert, InvariantError, assertNever } from './assert.ts';
export { concatBytes } from './bytes.ts';
export { type ClockSources, monotonicClock, monotonicNow, wallClockNow } from './clock.ts';
export { md5, sha256 } from './digest.ts';
export { formatDuration, parseDuration, parseDurationLeniently } from './duration.ts';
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
} from './ids.ts';
export {
  CONFIGURATION_ID_RULE,
  isConfigurationId,
  isSecretFileName,
  isXmlName,
  resourceFileName,
} from './names.ts';
export { ownValue } from './own-value.ts';
export { LOG_EVENTS, type LogEvent } from './log-events.ts';
export type { LogFields } from './log-fields.ts';
export { type Note, note, type LogSeverity } from './note.ts';
export { explainOddCharacter, formatCodePoint } from './odd-character.ts';
export { errorMessage, errorStack, isMissingFileError } from './error-text.ts';
export { OCF, OCF_OPERATION_STATUS, ocfExitCodeText } from './ocf.ts';
export { type Prng, prng } from './prng.ts';
export { fail, ok, type Result } from './result.ts';
export {
  addScores,
  formatScore,
  INFINITY,
  MINUS_INFINITY,
  parseScore,
  score,
  type Score,
  ZERO_SCORE,
} from './score.ts';
export {
  isSecretName,
  maskSecretsInText,
  maskSecretValue,
  secretsInValue,
  redactSecrets,
  redactSecretValues,
  SECRET_IN_FILE,
  SECRET_MASK,
} from './secret.ts';
export { appendItem } from './short-list.ts';
export { listOf } from './name-list.ts';
export { nearestWord } from './nearest-word.ts';
export { parseJsonText } from './json-text.ts';
export { decodeTextFile } from './text-encoding.ts';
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
} from './time.ts';
export {
  formatHelpRows,
  formatProgramHelp,
  type HelpRow,
  type ProgramHelp,
  wrapHelpText,
} from './program-help.ts';
// The name used in version 0.1.0, which agents need for the type of `log`.
export type { LogSeverity as Severity } from './note.ts';
export { parseProcessStat } from './process-stat.ts';
export { quoteShellWord, shellLine } from './shell-quoting.ts';
