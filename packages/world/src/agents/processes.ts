/**
 * Simulates the agent processes of one node and the daemon's operation journal. Agents outlive a daemon that crashes.
 * The next daemon kills them, and learns from the journal which operations have an unknown outcome.
 */
import { epochMs, OCF } from '@holdfast/base';
import {
  type InterruptedOperation,
  isStateChangingOperation,
  type Operation,
} from '@holdfast/executor';

export type AgentProcess = {
  readonly op: Operation;
  readonly startedAt: number;
  /** The start on the monotonic clock. */
  readonly since: number;
  isAlive: boolean;
};

const CONCLUSIVE_PROBE_CODES: readonly number[] = [OCF.ok, OCF.notRunning, OCF.promoted];

export class AgentProcesses {
  /** The runs whose end no daemon has recorded. */
  readonly #open = new Set<AgentProcess>();
  readonly #interrupted = new Map<string, InterruptedOperation>();

  begin(op: Operation, wallMs: number, since: number): AgentProcess {
    const process = { op, startedAt: wallMs, since, isAlive: true };
    this.#open.add(process);
    return process;
  }

  /** Records the end of a run in the journal. `rc` is undefined if the agent was killed. */
  record(process: AgentProcess, rc: number | undefined): void {
    const { resource, task, intervalMs } = process.op;
    process.isAlive = false;
    this.#open.delete(process);
    const isProbe = task === 'monitor' && intervalMs === 0;
    if (rc === undefined || (rc === OCF.ok && task === 'migrate_to'))
      this.#interrupt(process, rc === OCF.ok);
    else if (task === 'stop' ? rc === OCF.ok : isProbe && CONCLUSIVE_PROBE_CODES.includes(rc))
      this.#interrupted.delete(resource);
  }

  killAll(): void {
    for (const process of this.#open) this.record(process, undefined);
  }

  /** Performs a new daemon's crash recovery, and returns the operations that must be followed by a stop. */
  recover(): readonly InterruptedOperation[] {
    this.killAll();
    return [...this.#interrupted.values()];
  }

  powerOff(): void {
    this.killAll();
    this.#interrupted.clear();
  }

  #interrupt({ op, startedAt }: AgentProcess, isDone: boolean): void {
    const { resource, agent, task, parameters } = op;
    if (agent.class === 'stonith' || !isStateChangingOperation(task)) return;
    const source = parameters['CRM_meta_migrate_source'];
    const target = parameters['CRM_meta_migrate_target'];
    const migration = source === undefined || target === undefined ? undefined : { source, target };
    this.#interrupted.set(resource, {
      resource,
      agent,
      task,
      startedAt: epochMs(startedAt),
      migration,
      isDone,
    });
  }
}
