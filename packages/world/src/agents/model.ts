/** The interface for a model of a resource agent. */
import type { Milliseconds } from '@holdfast/base';
import type { Operation, OperationResult } from '@holdfast/executor';
import type { Machine } from '../host/machine.ts';
import type { Services } from './services.ts';

export type AgentPrinted = Partial<
  Pick<OperationResult, 'reason' | 'output' | 'lastOutput' | 'warnings' | 'restartParameters'>
>;

/** One run of an agent. */
export type AgentRun = {
  readonly op: Operation;
  readonly machine: Machine;
  readonly services: Services;
  /** A fault that the run must show: it fails, or it never exits. */
  readonly fault: 'fails' | 'hangs' | undefined;
  /** Returns false once the agent has exited or was killed. */
  isAlive(): boolean;
  /** Calls `run` after `waitMs` if the agent is still alive then. */
  after(waitMs: number, run: () => void): void;
  exit(rc: number, printed?: AgentPrinted): void;
  /** Tells the daemon the timeout that the service sets for itself, as a systemd unit does. */
  reportTimeout(timeoutMs: Milliseconds): void;
  /** Sets the promotion score of the resource on this node, or removes it. */
  setPromotionScore(score: number | undefined): void;
  /** Returns the services of another node, or undefined if that node does not respond. */
  servicesOf(node: string): Services | undefined;
};

export type AgentModel = (run: AgentRun) => void;
