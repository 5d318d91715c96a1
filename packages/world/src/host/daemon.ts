/** One run of a simulated daemon: the node's state machine, its ring, and the queue of its main thread. */
import { epochMs, type Instant } from '@holdfast/base';
import type { OperatorRequest } from '@holdfast/controller';
import {
  checkNodeInvariants,
  newNodeMachine,
  type NodeConfig,
  nodeDeadline,
  type NodeDisk,
  type NodeEffect,
  type NodeInput,
  type NodeMachine,
  pauseWatch,
  stepNode,
} from '@holdfast/node';
import type { RingEvent } from '@holdfast/totem';
import { Alarm } from '../core/alarm.ts';
import type { RingEngine, RingOwner, RingProvider } from '../ring/engine.ts';
import type { DaemonSettings } from '../spec.ts';
import type { Machine } from './machine.ts';

const CLOCK_EVERY_MS = 30_000;

type DaemonParts = Omit<RingOwner, 'deliver' | 'onSilence'> & {
  readonly rings: RingProvider;
  readonly guard: Pick<NodeConfig, 'watchdogMs' | 'sbd'>;
  readonly disk: NodeDisk;
  readonly perform: (effect: NodeEffect) => void;
};

export class Daemon {
  readonly machine: Machine;
  readonly node: NodeMachine;
  readonly ring: RingEngine;
  readonly startedAt: number;
  readonly clusterName: string;
  /** The IDs of the operators' requests that have not been answered. */
  readonly requests = new Set<string>();
  /** The settings in effect. */
  settings: DaemonSettings;
  /** The settings that were read for a reload and are not in effect yet. */
  stagedSettings: DaemonSettings | undefined;
  /** Whether the daemon was frozen for so long that its peers have dropped it, and has not seen a new ring since. */
  isOutdated = false;
  isAlive = true;
  /** Makes every calculation of the scheduler fail. */
  isSchedulerBroken = false;
  readonly #perform: DaemonParts['perform'];
  readonly #jobs: (NodeInput | (() => void))[] = [];
  readonly #alarm: Alarm;
  readonly #wasPaused: (now: Instant) => boolean;
  #isWorking = false;
  #wallOffsetMs: number | undefined;
  #isStalled = false;
  #agentRequests = 0;

  constructor(parts: DaemonParts) {
    const { machine, settings, incarnation } = parts;
    this.machine = machine;
    this.settings = settings;
    this.clusterName = settings.node.clusterName;
    this.startedAt = machine.context.now();
    this.#perform = parts.perform;
    const identity = {
      incarnation: `${machine.name}-${incarnation}`,
      bootId: machine.bootId(),
      seed: machine.random.below(2 ** 31),
    };
    this.node = newNodeMachine({ ...settings.node, ...parts.guard, ...identity }, parts.disk);
    this.#wasPaused = pauseWatch(this.node, () =>
      settings.node.canMissPauses === true ? undefined : machine.hardwareClockMs(),
    );
    this.ring = parts.rings.createRing({
      ...parts,
      deliver: this.#onRingEvents,
      onSilence: (event) => {
        this.input(event);
      },
    });
    this.#alarm = new Alarm(machine.context, machine.name, this.later, () => {
      const deadline = nodeDeadline(this.node);
      if (deadline !== undefined && deadline <= machine.now()) this.input({ kind: 'tick' });
    });
  }

  start(): void {
    this.#sendClock();
    this.ring.start();
  }

  /** Calls `run` on the main thread after `waitMs`, unless the daemon has exited by then. */
  readonly later = (waitMs: number, run: () => void): void => {
    this.machine.later(waitMs, () => {
      this.#enqueue(run);
    });
  };

  /** Passes an input to the state machine. While the machine is frozen, the input waits. */
  input(input: NodeInput): void {
    this.machine.accept(() => {
      this.#enqueue(input);
    });
  }

  /** Sends a request on behalf of a resource agent, which ignores the response. Returns its ID. */
  requestForAgent(request: OperatorRequest): string {
    this.#agentRequests += 1;
    const id = `agent-${this.startedAt}-${this.#agentRequests}`;
    this.input({ kind: 'request', id, request });
    return id;
  }

  /** Blocks the main thread for `lengthMs`. The ring's thread keeps running. */
  stall(lengthMs: number): void {
    if (this.#isStalled) return;
    this.machine.log(`the daemon's main thread is blocked for ${lengthMs} ms`);
    this.#isStalled = true;
    this.machine.later(lengthMs, () => {
      this.#isStalled = false;
      this.#work();
    });
  }

  isResponsive(): boolean {
    return !this.machine.isFrozen() && !this.#isStalled;
  }

  /** Returns true if the state machine is running and knows the ring's current membership. */
  isCurrent(): boolean {
    if (!this.isResponsive() || this.isOutdated) return false;
    const isNewRing = (job: NodeInput | (() => void)): boolean =>
      typeof job !== 'function' && job.kind === 'ring' && job.event.kind === 'regular';
    return this.ring.isOperational() && !this.#jobs.some(isNewRing);
  }

  stop(isClean: boolean): void {
    this.isAlive = false;
    this.ring.stop(isClean);
  }

  readonly #onRingEvents = (events: readonly RingEvent[]): void => {
    const { context, name: node } = this.machine;
    if (!this.isAlive) return;
    for (const event of events) {
      if (event.kind === 'regular') {
        const { ringId, members } = event;
        this.isOutdated = false;
        this.machine.log(
          `ring ${ringId.representative}.${ringId.seq}: members ${members.join(' ')}`,
        );
      }
      if (event.kind === 'delivered')
        context.emit('delivered', { node, from: event.from, payload: event.payload });
      else if (event.kind !== 'incompatible')
        context.emit('membership', { node, membership: event });
      this.#jobs.push({ kind: 'ring', event });
    }
    this.#work();
  };

  #enqueue(job: NodeInput | (() => void)): void {
    this.#jobs.push(job);
    this.#work();
  }

  #work(): void {
    if (this.#isWorking || this.#isStalled) return;
    this.#isWorking = true;
    const wall = epochMs(this.machine.wallMs());
    const offsetMs = wall - this.machine.now();
    if (this.isAlive && Math.abs(offsetMs - (this.#wallOffsetMs ?? offsetMs)) > 1)
      this.#step({ kind: 'clock', wall });
    this.#wallOffsetMs = offsetMs;
    if (this.#wasPaused(this.machine.now())) this.#jobs.unshift({ kind: 'paused' });
    for (
      let job = this.#jobs.shift();
      job !== undefined && this.isAlive;
      job = this.#jobs.shift()
    ) {
      if (typeof job === 'function') job();
      else this.#step(job);
    }
    this.#isWorking = false;
    if (this.isAlive) this.#alarm.set(nodeDeadline(this.node), this.machine.now());
  }

  #step(input: NodeInput): void {
    const { context, name: node } = this.machine;
    const effects = stepNode(this.node, input, this.machine.now());
    checkNodeInvariants(this.node);
    context.emit('stepped', { node, machine: this.node, input });
    for (const effect of effects) {
      if (!this.isAlive) return;
      context.emit('effect', { node, effect });
      this.#perform(effect);
    }
  }

  readonly #sendClock = (): void => {
    this.#enqueue(() => {
      this.#step({ kind: 'clock', wall: epochMs(this.machine.wallMs()) });
    });
    this.later(CLOCK_EVERY_MS, this.#sendClock);
  };
}
