export type { SocketOwner } from './bind.ts';
export { checkParams, checkResult } from './check.ts';
export { type Client, connect, connectAsUser } from './client.ts';
export type { RpcAlertTestResult, RpcLogPart, RpcLogPosition } from './diagnostic-methods.ts';
export { type FaultCode, IpcError, type RpcFault } from './faults.ts';
export type {
  FenceCut,
  FencePath,
  FenceRace,
  FenceRecord,
  FencingStatus,
} from './fence-records.ts';
export { MESSAGE_BYTES_MAX } from './framing.ts';
export type {
  AttributeRecord,
  RpcAttributeUpdate,
  RpcResourceRun,
  RpcResourceRunEnd,
  CibVersionRecord,
  RpcChangeNote,
  ClusterStatus,
  QuorumDeviceRecord,
  ConfChangeRecord,
  DecisionRecord,
  LinkRecord,
  Methods,
  Receipt,
  ReloadReport,
  RpcStopProgress,
} from './methods.ts';
export type {
  AlertFailureRecord,
  DiskTroubleRecord,
  FailingResourceRecord,
  RefusalRecord,
  ResourceWarningRecord,
} from './member-reports.ts';
export { socketPath, socketPathFor, type SocketChoice } from './paths.ts';
export { READING_METHODS } from './reading-methods.ts';
export { isMethodName, METHOD_NAMES, type MethodName } from './schemas.ts';
export {
  type Caller,
  type Handler,
  readOnlyRefusal,
  serve,
  type ServeOptions,
  type Server,
} from './server.ts';
export { freeSocketPath } from './socket-file.ts';
export type { ToolSocketAnswer, ToolSocketClient, ToolSocketCall } from './tool-client.ts';
export {
  serveToolSocket,
  type ServeToolSocketOptions,
  type ToolSocketHandler,
} from './tool-server.ts';
