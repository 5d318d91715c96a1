/**
 * Simulates the agents running on one machine. Agents outlive the daemon that started them. The next daemon first
 * kills any leftover agents, then uses the operation records to determine which recorded operations were not followed
 * by a stop of their resource.
 */
import { epochMs } from '@holdfast/base';
import {
  type InterruptedOperation,
  isStateChangingOperation,
  type Operation,
} from '@holdfast/executor';

type AgentRun = { readonly what: InterruptedOperation; isOver: boolean };

/** The recovery step that a daemon with an injected bug skips. */
export type PlantedNeglect = 'leftovers' | 'outcomes' | undefined;

export class SimulatedAgents {
  readonly #runs = new Set<AgentRun>();
  readonly #unsettled = new Map<string, InterruptedOperation>();

  begin({ resource, agent, task }: Operation, wallMs: number): AgentRun {
    const what = { resource, agent, task, startedAt: epochMs(wallMs) };
    const run = { what, isOver: false };
    this.#runs.add(run);
    return run;
  }

  /**
   * Ends a run with exit code `rc`, which is undefined if the agent was killed. Returns false if the run had already
   * ended.
   */
  end(run: AgentRun, rc: number | undefined): boolean {
    if (run.isOver) return false;
    run.isOver = true;
    this.#runs.delete(run);
    const { resource, task } = run.what;
    if (rc === 0 && task === 'stop') this.#unsettled.delete(resource);
    else if (rc !== 0) this.#doubt(run.what);
    return true;
  }

  isStarting(): boolean {
    return [...this.#runs].some(({ what }) => what.task === 'start' && isService(what));
  }

  /** Ends the runs that die with the daemon: those in its own threads, or all of them if `isAll` is set. */
  endWithDaemon(isAll: boolean): void {
    for (const run of this.#runs) if (isAll || !isService(run.what)) this.end(run, undefined);
  }

  /**
   * Performs a new daemon's crash recovery. Returns the recorded operations that were not followed by a stop of their
   * resource.
   */
  takeOver(neglect: PlantedNeglect): readonly InterruptedOperation[] {
    if (neglect === 'leftovers') return [];
    this.endWithDaemon(true);
    return neglect === 'outcomes' ? [] : [...this.#unsettled.values()];
  }

  powerOff(): void {
    for (const run of this.#runs) run.isOver = true;
    this.#runs.clear();
    this.#unsettled.clear();
  }

  #doubt(what: InterruptedOperation): void {
    if (isService(what) && isStateChangingOperation(what.task))
      this.#unsettled.set(what.resource, what);
  }
}

function isService({ agent }: InterruptedOperation): boolean {
  return agent.class !== 'stonith';
}
