/**
 * Simulates the resource agents and services of one node. A service counts as active from the moment its start
 * operation begins until a stop completes or the node loses power, regardless of daemon restarts.
 */
import type { Operation, OperationResult } from '@holdfast/executor';
import { epochMs, milliseconds, OCF, type Prng } from '@holdfast/base';
import { drawInSimulation } from './simulation-context.ts';

/** `half` means that a start or stop is incomplete, has failed or was killed. */
type ServiceState = 'running' | 'half';

/** Failure rates per thousand operations. All are zero once the faults have been repaired. */
type Trouble = {
  startFails: number;
  stopFails: number;
  monitorFails: number;
  hangs: number;
};

export const NO_TROUBLE: Trouble = { startFails: 0, stopFails: 0, monitorFails: 0, hangs: 0 };

export type SimulatedServiceWatch = {
  readonly onStart: (resource: string) => void;
  readonly onStop: (resource: string) => void;
};

/** The planned behavior of one operation: its duration and its result. */
type Performance = {
  /** Undefined if the operation hangs until it is killed. */
  readonly lengthMs: number | undefined;
  readonly end: () => number;
  /**
   * For a start, the point at which the service begins to run. The service does not start if both the agent and its
   * service manager job are gone by then.
   */
  readonly birth?: { readonly afterMs: number; readonly run: (isAgentAlive: boolean) => void };
};

const OK = OCF.ok;
const FAILED = OCF.error;

export class SimulatedServices {
  readonly #dice: Prng;
  readonly #watch: SimulatedServiceWatch;
  readonly active = new Map<string, ServiceState>();
  /** Started fence device resources, which only the current daemon incarnation knows about. */
  readonly registered = new Set<string>();
  readonly trouble: Trouble;
  /** Starts that were handed to a service manager. They continue without the agent until a stop cancels them. */
  readonly #jobs = new Map<string, symbol>();

  constructor(dice: Prng, trouble: Trouble, watch: SimulatedServiceWatch) {
    this.#dice = dice;
    this.trouble = trouble;
    this.#watch = watch;
  }

  begin(op: Operation, isDeviceReachable: () => boolean): Performance {
    if (op.agent.class === 'stonith') return this.#beginDevice(op, isDeviceReachable);
    const { resource } = op;
    switch (op.task) {
      case 'start':
        return this.#beginStart(resource);
      case 'stop':
        return this.#beginStop(resource);
      case 'monitor':
        return this.#beginMonitor(resource);
      default:
        return { lengthMs: 1, end: () => OK };
    }
  }

  /** Returns the services that can crash: those that are running and not being started or stopped. */
  running(): readonly string[] {
    return [...this.active]
      .filter(([, state]) => state === 'running')
      .map(([resource]) => resource);
  }

  /** Crashes a service. Its monitor will detect the failure. */
  kill(resource: string): void {
    if (this.active.delete(resource)) this.#watch.onStop(resource);
  }

  /** Powers off the node and returns the services that were active. */
  powerOff(): readonly string[] {
    const lost = [...this.active.keys()];
    this.active.clear();
    this.registered.clear();
    this.#jobs.clear();
    return lost;
  }

  #hangs(): boolean {
    return this.#dice.chance(this.trouble.hangs, 1000);
  }

  #beginStart(resource: string): Performance {
    const wasRunning = this.active.get(resource) === 'running';
    if (wasRunning) return { lengthMs: drawInSimulation(this.#dice, 1, 20), end: () => OK };
    const fails = this.#dice.chance(this.trouble.startFails, 1000);
    const isSlow = this.#dice.chance(1, 4);
    const lengthMs = isSlow
      ? drawInSimulation(this.#dice, 3000, 15_000)
      : drawInSimulation(this.#dice, 10, 800);
    const job = Symbol(resource);
    if (this.#dice.chance(1, 2)) this.#jobs.set(resource, job);
    return {
      lengthMs: this.#hangs() ? undefined : lengthMs,
      birth: {
        afterMs: drawInSimulation(this.#dice, 0, lengthMs),
        run: (isAgentAlive) => {
          const hasJob = this.#jobs.get(resource) === job;
          if (hasJob) this.#jobs.delete(resource);
          if (!isAgentAlive && !hasJob) return;
          this.active.set(resource, 'half');
          this.#watch.onStart(resource);
        },
      },
      end: () => {
        if (fails || !this.active.has(resource)) return FAILED;
        this.active.set(resource, 'running');
        return OK;
      },
    };
  }

  #beginStop(resource: string): Performance {
    this.#jobs.delete(resource);
    if (!this.active.has(resource))
      return { lengthMs: drawInSimulation(this.#dice, 1, 20), end: () => OK };
    this.active.set(resource, 'half');
    const fails = this.#dice.chance(this.trouble.stopFails, 1000);
    return {
      lengthMs: this.#hangs() ? undefined : drawInSimulation(this.#dice, 10, 500),
      end: () => {
        if (fails) return FAILED;
        this.active.delete(resource);
        this.#watch.onStop(resource);
        return OK;
      },
    };
  }

  #beginMonitor(resource: string): Performance {
    const fails = this.#dice.chance(this.trouble.monitorFails, 1000);
    return {
      lengthMs: this.#hangs() ? undefined : drawInSimulation(this.#dice, 2, 40),
      end: () => {
        const state = this.active.get(resource);
        if (state === undefined) return OCF.notRunning;
        return fails || state === 'half' ? FAILED : OK;
      },
    };
  }

  #beginDevice(op: Operation, isReachable: () => boolean): Performance {
    return {
      lengthMs: drawInSimulation(this.#dice, 5, 60),
      end: () => {
        if (op.task === 'start') {
          if (!isReachable()) return FAILED;
          this.registered.add(op.resource);
          return OK;
        }
        if (op.task === 'stop') {
          this.registered.delete(op.resource);
          return OK;
        }
        if (!this.registered.has(op.resource)) return OCF.notRunning;
        return isReachable() ? OK : FAILED;
      },
    };
  }
}

export function simulatedOpResult(rc: number, startedAt: number, execMs: number): OperationResult {
  return {
    rc,
    status: 'done',
    reason: rc === FAILED ? 'the simulated agent failed' : '',
    output: '',
    startedAt: epochMs(startedAt),
    execMs: milliseconds(execMs),
  };
}
