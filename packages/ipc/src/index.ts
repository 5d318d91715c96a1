export type { SocketOwner } from './bind.ts';
export { checkParams } from './check.ts';
export { type Client, connect, connectAsUser } from './client.ts';
export { type FaultCode, IpcError, type RpcFault } from './faults.ts';
export type { AttributeRecord, RpcAttributeUpdate } from './methods/attributes.ts';
export type { CibVersionRecord, RpcChangeNote } from './methods/cib.ts';
export type {
  ClusterStatus,
  ConfChangeRecord,
  LinkRecord,
  QuorumDeviceRecord,
  ReloadReport,
  RpcAlertTestResult,
  RpcStopProgress,
} from './methods/cluster.ts';
export type { Receipt } from './methods/common.ts';
export type { DecisionRecord } from './methods/decisions.ts';
export type {
  FenceCut,
  FencePath,
  FenceRace,
  FenceRecord,
  FencingStatus,
  PowerEvidenceRecord,
} from './methods/fencing.ts';
export type { Finding } from './methods/findings.ts';
export type {
  AlertFailureRecord,
  DiskTroubleRecord,
  FailingResourceRecord,
  RefusalRecord,
  ResourceWarningRecord,
} from './methods/member-reports.ts';
export type {
  DrbdVolumeFacts,
  NodeDevices,
  NodeServing,
  NodeStatistics,
} from './methods/node-facts.ts';
export type {
  DepartureCost,
  FailoverReadiness,
  NodeReadiness,
  OverrideRecord,
  ReadinessCause,
  RehearsalResult,
  UnprovenStep,
} from './methods/readiness.ts';
export {
  REHEARSAL_TIMEOUT_MS,
  type RehearsalRequest,
  type RehearsalRound,
} from './methods/rehearsal.ts';
export type { PatchState } from './methods/patch.ts';
export { NODE_COMMAND_BYTES_MAX, type ServiceFile } from './methods/files.ts';
export type { PreflightFindings, PreflightRecord, StartRecord } from './methods/preflight.ts';
export type {
  RpcLogPart,
  RpcLogPosition,
  RpcResourceRun,
  RpcResourceRunEnd,
} from './methods/resources.ts';
export type { WebSessionRecord } from './methods/web.ts';
export { type DaemonAbsence, readDaemonAbsence, recordDaemonAbsence } from './absence.ts';
export { socketPath, socketPathFor } from './paths.ts';
export { READING_METHODS } from './reading-methods.ts';
export { isMethodName, METHOD_NAMES, type MethodName, type Methods } from './schemas.ts';
export { type Caller, type Handler, readOnlyRefusal, serve, type Server } from './server.ts';
export { sessionClient } from './session-client.ts';
export { freeSocketPath } from './socket-file.ts';
export type { ToolSocketAnswer, ToolSocketClient } from './tool-client.ts';
export { serveToolSocket, type ToolSocketHandler } from './tool-server.ts';
export { CLUSTER_SHUTDOWN_MS } from './methods/cluster.ts';
export { reconnectingClient } from './reconnecting-client.ts';
export type { ServiceRecord } from './methods/outages.ts';
export {
  type ServiceIncident,
  type ServiceOverview,
  type ServiceStatus,
  VERDICT_STATES,
} from './methods/services.ts';
