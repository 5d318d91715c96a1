/** The agents of an exercise. They are quick unless the exercise holds an operation, and they record their runs. */
import { milliseconds } from '@holdfast/base';
import { type AgentRun, serviceModel, type World } from '@holdfast/world';
import { EXERCISE_PRIMITIVES, SERVICE_AGENT, type Values } from './elements.ts';

export type RecordedRun = AgentRun & { readonly at: number };

const QUICK = serviceModel({ startMs: [[50, 700]], stopMs: [[50, 500]] });
/** The timeout that every simulated systemd unit sets for itself. */
export const UNIT_TIMEOUT_MS = milliseconds(150_000);

/** An agent that can reload every parameter except `RESTART_PARAMETER`. */
export const RELOADABLE_AGENT: Values = { ...SERVICE_AGENT, type: 'reloadable' };
export const RESTART_PARAMETER = 'port';

export class ControlledAgents {
  /** The runs of all operations that do not recur. */
  readonly runs: RecordedRun[] = [];
  #awaited: string | undefined;
  #held: RecordedRun | undefined;

  constructor(world: World) {
    const model = (started: AgentRun): void => {
      const run = { ...started, at: world.now() };
      const { resource, task, intervalMs, agent } = run.op;
      if (agent.type === RELOADABLE_AGENT['type'])
        run.exit = (rc): void => {
          started.exit(rc, { restartParameters: [RESTART_PARAMETER] });
        };
      if (intervalMs === 0) this.runs.push(run);
      if (agent.class === 'systemd') run.reportTimeout(UNIT_TIMEOUT_MS);
      if (this.#held === undefined && this.#awaited === `${resource} ${task}`) {
        run.machine.log(`${resource} ${task} is slow`);
        // A slow migration loses its connection if the target loses power, even if the power returns.
        const lost = new Set<string>();
        world.on('powered-off', ({ node }) => lost.add(node));
        run.servicesOf = (node): ReturnType<AgentRun['servicesOf']> =>
          lost.has(node) ? undefined : started.servicesOf(node);
        this.#held = run;
      } else QUICK(run);
    };
    for (const id of EXERCISE_PRIMITIVES) world.agentModels.set(id, model);
  }

  /** Makes the next such operation last until `release` is called. */
  hold(resource: string, task: string): void {
    this.#awaited = `${resource} ${task}`;
  }

  held(): RecordedRun | undefined {
    return this.#held;
  }

  readonly isHolding = (): boolean => this.#held?.isAlive() === true;

  release(): void {
    if (this.#held?.isAlive() === true) QUICK(this.#held);
    this.#held = undefined;
    this.#awaited = undefined;
  }

  isBusy(): boolean {
    return this.runs.some((run) => run !== this.#held && run.isAlive());
  }

  runsOf(resource: string, task: string): readonly RecordedRun[] {
    return this.runs.filter(({ op }) => op.resource === resource && op.task === task);
  }

  isRunning(resource: string, task: string): boolean {
    return this.runsOf(resource, task).some((run) => run.isAlive());
  }
}
