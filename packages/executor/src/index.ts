export { isStateChangingOperation } from './accept.ts';
export type { ExecutorState } from './lane.ts';
export { executorDeadline, executor, stepExecutor } from './machine.ts';
export type {
  ExecutorEffect,
  ExecutorInput,
  InterruptedOperation,
  Operation,
  OperationResult,
  OperationWarning,
} from './protocol.ts';
export { executorView } from './view.ts';
export { checkExecutorInvariants } from './invariants.ts';
export { isRunningResult } from './results.ts';
export { isSuspensionWarning, SUSPENSION_MS, UNIT_SUSPENSION } from './suspension.ts';
