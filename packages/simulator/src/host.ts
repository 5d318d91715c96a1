/**
 * Simulates one node, whose hardware can lose power or freeze. The node runs a daemon and services. The daemon
 * consists of the ring and node state machines in one thread. The services survive a daemon crash but not a power
 * loss.
 */
import {
  earliestInstant,
  epochMs,
  type Instant,
  instant,
  type NodeId,
  type NodeName,
} from '@holdfast/base';
import type { OperatorRequest } from '@holdfast/controller';
import {
  nodeDeadline,
  newNodeMachine,
  type NodeConfig,
  type NodeInput,
  stepNode,
} from '@holdfast/node';
import { ringDeadline, ring, type RingInput, stepRing } from '@holdfast/totem';
import { SimulatedAgents } from './agents.ts';
import { SimulatedDisk } from './disk.ts';
import { simulateNodeEffect, simulateRingEffect } from './effects.ts';
import type { SimulatedDaemon, SimulatedHostFace, SimulatedHostInput } from './host-face.ts';
import {
  type SimulatedHostSetup,
  type SimulatedHostWatch,
  watchSimulatedServices,
} from './host-setup.ts';
import { NO_TROUBLE, SimulatedServices } from './services.ts';
import { drawInSimulation, recordEvent, reportViolation } from './simulation-context.ts';
import { type SimulatedWatchdog, simulatedWatchdogOf } from './watchdog.ts';

/** Number of datagrams that a socket buffers while its process is frozen. */
const SOCKET_DATAGRAMS_MAX = 200;
/** Maximum number of ticks at one instant. Exceeding it indicates a livelocked state machine. */
const TICKS_MAX = 2000;
const CLOCK_EVERY_MS = 30_000;
/** A node that is frozen for this many token timeouts has been removed from the membership by its peers. */
const OUTDATED_TOKENS = 1.5;

export class SimulatedHost implements SimulatedHostFace {
  readonly id: NodeId;
  readonly name: NodeName;
  readonly setup: SimulatedHostSetup;
  readonly watch: SimulatedHostWatch;
  readonly disk: SimulatedDisk;
  readonly services: SimulatedServices;
  readonly agents = new SimulatedAgents();
  readonly watchdog: SimulatedWatchdog | undefined;
  daemon: SimulatedDaemon | undefined = undefined;
  /** Set when an operator stops the daemon. The daemon then stays down until it is started explicitly. */
  isStopped = false;
  #machineLife = 0;
  #lives = 0;
  #bootedAt = 0;
  #frozenUntil: number | undefined = undefined;
  #held: (() => void)[] = [];
  #heldDatagrams = 0;
  #wakeAt: number | undefined = undefined;
  #ticks = { at: -1, count: 0 };

  constructor(id: NodeId, name: NodeName, setup: SimulatedHostSetup, watch: SimulatedHostWatch) {
    this.id = id;
    this.name = name;
    this.setup = setup;
    this.watch = watch;
    this.watchdog = simulatedWatchdogOf(this);
    this.disk = new SimulatedDisk(setup.stage, setup);
    this.services = new SimulatedServices(
      setup.stage.dice,
      { ...NO_TROUBLE },
      watchSimulatedServices(this, watch),
    );
  }

  now(): Instant {
    return instant(this.setup.stage.agenda.now() - this.#bootedAt);
  }

  wallMs(): number {
    return this.setup.wallStartMs + this.setup.stage.agenda.now() + this.setup.wallOffsetMs;
  }

  isPowered(): boolean {
    return this.setup.power.isUp(this.name);
  }

  isFrozen(): boolean {
    return this.#frozenUntil !== undefined;
  }

  tell(text: string): void {
    recordEvent(this.setup.stage, this.name, text);
  }

  /** Powers on the host. The daemon starts after the machine has booted. */
  powerOn(): void {
    const { agenda, dice } = this.setup.stage;
    this.#machineLife += 1;
    this.#bootedAt = agenda.now();
    this.isStopped = false;
    const bootMs = drawInSimulation(dice, 2000, 8000);
    this.tell(`is powered on; boots in ${bootMs} ms`);
    this.laterOnMachine(bootMs, () => {
      this.startDaemon();
    });
  }

  powerOff(): void {
    this.tell('loses power');
    this.#machineLife += 1;
    this.#frozenUntil = undefined;
    this.#held = [];
    this.#heldDatagrams = 0;
    this.daemon = undefined;
    this.disk.crash(true);
    this.agents.powerOff();
    this.watchdog?.powerOff();
    this.watch.lost(this, this.services.powerOff());
  }

  /** Stops everything and reboots, as after a kernel panic. */
  reset(): void {
    this.powerOff();
    this.powerOn();
  }

  startDaemon(): void {
    const isDown = this.isStopped || !this.isPowered() || this.watchdog?.isDue() === true;
    if (isDown || this.daemon !== undefined) return;
    const life = (this.#lives += 1);
    const config: NodeConfig = {
      ...this.setup.nodeConfig,
      incarnation: `${this.name}-${life}`,
      seed: this.setup.stage.dice.below(2 ** 31),
    };
    this.tell(`the daemon starts, incarnation ${life}`);
    const interrupted = this.agents.takeOver(this.setup.neglect);
    this.watch.began(this);
    this.daemon = {
      life,
      startedAt: this.setup.stage.agenda.now(),
      ring: ring(this.setup.ringConfig, this.disk.ringSeq, life, this.now()),
      node: newNodeMachine(config, { ...this.disk.readAtStart(), interrupted }),
      calls: new Map(),
      deviceCalls: new Set(),
      requests: new Set(),
      jobs: [],
      isWorking: false,
      hasCompany: false,
      isOutdated: false,
    };
    this.#wakeAt = undefined;
    this.watchdog?.begin(this.daemon);
    this.#tellClock();
    this.ringInput({ kind: 'start' });
  }

  /**
   * Kills only the daemon. Services keep running. Agents also keep running unless `endsAgents` is set, as when the
   * daemon exits on its own.
   */
  crashDaemon(endsAgents = false): void {
    if (this.daemon === undefined) return;
    this.tell('the daemon crashes');
    this.#endDaemon(endsAgents);
    this.watchdog?.daemonLost();
  }

  /** Handles the node's clean departure from the cluster. */
  left(): void {
    this.tell('the daemon has left the cluster and exited');
    this.isStopped = true;
    this.#endDaemon(true);
    this.watchdog?.goodbye();
  }

  /** Freezes the host for `lengthMs`. Incoming datagrams are buffered up to the socket's capacity. */
  freeze(lengthMs: number): void {
    const { agenda } = this.setup.stage;
    if (!this.isPowered() || this.isFrozen()) return;
    this.tell(`freezes for ${lengthMs} ms`);
    const until = agenda.now() + lengthMs;
    this.#frozenUntil = until;
    if (this.daemon !== undefined && lengthMs > OUTDATED_TOKENS * this.setup.ringConfig.tokenMs)
      this.daemon.isOutdated = true;
    const life = this.#machineLife;
    agenda.at(until, () => {
      if (life === this.#machineLife) this.#thaw();
    });
  }

  /**
   * Schedules `run` to be called after `waitMs`. The call is canceled by a power loss and deferred while the host is
   * frozen.
   */
  laterOnMachine(waitMs: number, run: () => void): void {
    const life = this.#machineLife;
    this.setup.stage.agenda.after(waitMs, () => {
      if (life !== this.#machineLife) return;
      if (this.isFrozen()) this.#held.push(run);
      else run();
    });
  }

  /** Like `laterOnMachine`, but also canceled if the current daemon exits. */
  laterInDaemon(waitMs: number, run: () => void): void {
    const { daemon } = this;
    this.laterOnMachine(waitMs, () => {
      if (daemon !== undefined && daemon === this.daemon) run();
    });
  }

  receive(bytes: Uint8Array): void {
    if (this.daemon === undefined) return;
    if (this.isFrozen()) {
      if (this.#heldDatagrams >= SOCKET_DATAGRAMS_MAX) return;
      this.#heldDatagrams += 1;
    }
    this.laterInDaemonNow(() => {
      this.ringInput({ kind: 'datagram', bytes });
    });
  }

  laterInDaemonNow(run: () => void): void {
    const { daemon } = this;
    if (!this.isFrozen()) {
      run();
      return;
    }
    this.#held.push(() => {
      if (daemon === this.daemon) run();
    });
  }

  request(id: string, request: OperatorRequest): boolean {
    if (this.daemon === undefined) return false;
    this.daemon.requests.add(id);
    this.watch.requested(this, id, request);
    this.laterInDaemonNow(() => {
      this.nodeInput({ kind: 'request', id, request });
    });
    return true;
  }

  ringInput(input: RingInput): void {
    this.#take({ kind: 'ring', input });
  }

  nodeInput(input: NodeInput): void {
    this.#take({ kind: 'node', input });
  }

  #take(job: SimulatedHostInput): void {
    const { daemon } = this;
    if (daemon === undefined) return;
    daemon.jobs.push(job);
    if (daemon.isWorking) return;
    daemon.isWorking = true;
    for (let next = daemon.jobs.shift(); next !== undefined; next = daemon.jobs.shift()) {
      if (this.daemon !== daemon) return;
      this.#step(daemon, next);
    }
    daemon.isWorking = false;
    this.#arm(daemon);
  }

  #step(daemon: SimulatedDaemon, job: SimulatedHostInput): void {
    const { setup } = this;
    const now = this.now();
    if (job.kind === 'ring') {
      const started = setup.clock();
      const effects = stepRing(daemon.ring, job.input, now);
      setup.spent.ringMs += setup.clock() - started;
      for (const effect of effects) simulateRingEffect(this, daemon, effect);
      return;
    }
    const started = setup.clock();
    const effects = stepNode(daemon.node, job.input, now);
    setup.spent.nodeMs += setup.clock() - started;
    this.watch.stepped(this, daemon.node);
    for (const effect of effects) simulateNodeEffect(this, daemon, effect);
  }

  #endDaemon(endsAgents: boolean): void {
    const { daemon } = this;
    if (daemon === undefined) return;
    this.setup.arbitrator?.daemonEnded(this);
    this.daemon = undefined;
    this.agents.endWithDaemon(endsAgents);
    this.services.registered.clear();
    this.disk.crash(false);
  }

  #thaw(): void {
    this.#frozenUntil = undefined;
    this.#heldDatagrams = 0;
    this.tell('thaws');
    const held = this.#held;
    this.#held = [];
    const life = this.#machineLife;
    const isTimerFirst = this.setup.stage.dice.chance(1, 2);
    if (isTimerFirst) this.#tick();
    for (const run of held) {
      if (life !== this.#machineLife) return;
      run();
    }
    this.#tick();
  }

  readonly #tellClock = (): void => {
    this.nodeInput({ kind: 'clock', wall: epochMs(this.wallMs()) });
    this.laterInDaemon(CLOCK_EVERY_MS, this.#tellClock);
  };

  #arm(daemon: SimulatedDaemon): void {
    const due = earliestInstant(ringDeadline(daemon.ring), nodeDeadline(daemon.node));
    if (due === undefined) return;
    const { agenda } = this.setup.stage;
    const at = Math.max(agenda.now(), this.#bootedAt + Math.ceil(due));
    if (this.#wakeAt !== undefined && this.#wakeAt <= at) return;
    this.#wakeAt = at;
    agenda.at(at, () => {
      if (this.daemon !== daemon || this.#wakeAt !== at) return;
      this.#wakeAt = undefined;
      if (!this.isFrozen()) this.#tick();
    });
  }

  #tick(): void {
    const { daemon } = this;
    if (daemon === undefined) return;
    const now = this.now();
    const at = this.setup.stage.agenda.now();
    this.#ticks = this.#ticks.at === at ? { at, count: this.#ticks.count + 1 } : { at, count: 1 };
    if (this.#ticks.count > TICKS_MAX) {
      const text = `${this.name} is requesting ticks in an endless loop`;
      reportViolation(this.setup.stage, 'liveness', text);
      return;
    }
    const ringDue = ringDeadline(daemon.ring);
    const nodeDue = nodeDeadline(daemon.node);
    if (ringDue !== undefined && ringDue <= now) this.ringInput({ kind: 'tick' });
    if (this.daemon !== daemon) return;
    if (nodeDue !== undefined && nodeDue <= now) this.nodeInput({ kind: 'tick' });
    this.#arm(daemon);
  }
}
