export {
  type Action,
  type Actions,
  type AdvisedOperation,
  type Agent,
  type AgentDefinition,
  type Context,
  defineAgent,
  type Performed,
} from './agent.ts';
export type { Asked } from './agent-request.ts';
export { checkParameters, type Given, type Parametrised } from './check.ts';
export {
  defineFenceAgent,
  type FenceActions,
  type FenceAgent,
  type FenceAgentDefinition,
  type FenceContext,
  type FenceOutcome,
  type Outlet,
} from './fence/agent.ts';
export { checkDeviceIdentity, type DeviceIdentityOptions } from './fence/device-identity.ts';
export { agentDocumentation } from './documentation.ts';
export { type Host, hostAgentContext, type AgentContextOptions } from './host.ts';
export {
  type Identity,
  identityFile,
  type ProcessIdentity,
  processIdentity,
  resourceIdentity,
} from './identity.ts';
export { fenceMain, readFenceInput } from './main-fence.ts';
export { ocfMain, type Shell } from './main-ocf.ts';
export type { ActionFacts, Facts } from './metadata.ts';
export {
  errorMessage,
  fail,
  handoverAttribute,
  type LogSeverity,
  MIGRATION_CANCELED,
  type Milliseconds,
  milliseconds,
  OCF,
  ok,
  resourceFileName,
  type Result,
  type Need,
} from '@holdfast/base';
export { clusterAccess } from './cluster-access.ts';
export { withClusterTimeLimit } from './cluster-time-limit.ts';
export { hasNodeStartedAlone } from './node-attributes.ts';
export {
  isFencingEnabled,
  type NodeResumption,
  readNodeResumption,
  readResumePolicy,
  type ResumePolicy,
} from './resumption.ts';
export { readNodeStates } from './lazy-node-states.ts';
export type { NodeState } from './node-states.ts';
export type { DataRecords } from './data-records.ts';
export type { NodeAttributeOptions, NodeAttributes, PromotionScore } from './node-attributes.ts';
export type {
  AgentMigration,
  AgentNotification,
  CloneInstance,
  CloneInstances,
  OperationFacts,
} from './operation-facts.ts';
export {
  failed,
  needs,
  notRunning,
  type Outcome,
  promoted,
  success,
  type Warning,
  withWarnings,
} from './outcome.ts';
export {
  rejectingOwnLimits,
  UnknownStateError,
  unknownStateOutcome,
  unknownStateWarning,
} from './unknown-state.ts';
export {
  describeParameterFault,
  type ParameterFault,
  type ParameterSpec,
  type ParameterSpecs,
  type ParametersOf,
} from './parameters.ts';
export type { DeviceAnswer, PlugMeasurement, PowerState } from './fence/power.ts';
export { operationBudgetMs } from './operation-budget.ts';
export {
  type ProcessEntry,
  readProcessArguments,
  readProcessEntry,
  readProcessTable,
} from './process-table.ts';
export type { ServiceProcess } from './service/process.ts';
export { startServiceProcess } from './service/start.ts';
export { findServiceProcess, monitorServiceProcess } from './service/state.ts';
export { stopServiceProcess } from './service/stop.ts';
export { agentSecretMask, performTraced } from './trace.ts';
export { describeFailedCommand } from './agent-context.ts';
export type {
  HostSystem,
  LaunchOptions,
  ProcessInfo,
  Ran,
  RunOptions,
  TimedAgentContext,
  AgentContext,
} from './agent-context.ts';
export { unlessAborted } from './fence/guards.ts';
