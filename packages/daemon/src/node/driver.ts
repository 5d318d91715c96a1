/**
 * The driver of a node's state machine: performs its effects and feeds it events as inputs. Inputs go through a
 * single queue, so the state machine is never reentered. The ring runs in its own thread.
 */
import { randomInt } from 'node:crypto';
import { earliestInstant, type Instant, instant, monotonicNow, wallClockNow } from '@holdfast/base';
import type {
  OperatorAnswer,
  ReplicatedCibDiskEffect,
  OperatorRequest,
} from '@holdfast/controller';
import {
  checkNodeRuntimeInvariants,
  nodeDeadline,
  type NodeEffect,
  type NodeInput,
  pauseWatch,
  stepNode,
} from '@holdfast/node';
import type { QuorumAsk } from '@holdfast/quorum';
import type { HostLinkEvent } from '@holdfast/ring-thread';
import type { Cluster } from '@holdfast/status';
import { ShutdownFile } from '../storage/shutdown-file.ts';
import { hardwareClock } from './hardware-clock.ts';
import { NeighborProbe } from './neighbor-probe.ts';
import type { NodeDriverParts } from './driver-parts.ts';
import { HeldOperations } from './held-operations.ts';
import { isProcessEffect, performProcessEffect, type ProcessEffect } from './process-effects.ts';
import { performRingEffect } from './ring-effects.ts';
import { ChangeWatch } from './change-watch.ts';
import { ChangeTimes } from '../members/change-times.ts';
import { isRoutineMonitorStep, isVoidAttributeStep } from './routine-steps.ts';
import { LostNodes } from '../members/lost-nodes.ts';
import { NodeDiagnostics } from '../members/diagnostics.ts';
import {
  isPersistEffect,
  type PersistEffect,
  persistNodeRecord,
} from '../storage/persist-records.ts';
import { QdeviceConnection } from '../qdevice/connection.ts';
import { RehearsalCoordinator } from '../rehearsal/coordinator.ts';
import { type NodeReadinessWatch, openReadinessWatch } from '../readiness/open.ts';
import { performConfFileEffect } from './conf-file-effects.ts';
import { ServiceWatch } from '../services/watch.ts';
import { WatchdogService } from '../watchdog/service.ts';
import { interpretedCibReader } from './interpreted-cib.ts';
import { PowerKeyLock } from './power-key.ts';
import { UnfencingAgents } from './unfencing-agents.ts';

/** Interval at which the node is given the wall-clock time. */
const CLOCK_EVERY_MS = 30_000;
/** If the wall clock has been set by more than this, the node is told before its next input. */
const CLOCK_STEP_MS = 500;

/** Grace period for pending responses to be sent before the process exits. */
const LAST_ANSWERS_MS = 100;

/** Owns timers and sockets until `close` is called. */
export class NodeDriver {
  /** The state machines and their drivers. Other code may read them, but must never modify them. */
  readonly parts: NodeDriverParts;
  readonly lostNodes = new LostNodes();
  readonly changeTimes = new ChangeTimes(wallClockNow());
  readonly changes = new ChangeWatch();
  readonly interpretedCib: () => Cluster;
  readonly #jobs: NodeInput[] = [];
  readonly #answers = new Map<string, (answer: OperatorAnswer) => void>();
  readonly qdevice: QdeviceConnection;
  readonly lastShutdown: ShutdownFile;
  readonly rehearsal: RehearsalCoordinator;
  readonly diagnostics: NodeDiagnostics;
  readonly services: ServiceWatch;
  readonly watchdogs: WatchdogService = new WatchdogService(this);
  readonly #unfencingAgents: UnfencingAgents;
  /** Undefined for a node that shares its machine with others. */
  readonly #powerKey: PowerKeyLock | undefined;
  readonly neighbors = new NeighborProbe(this.nodeInput.bind(this));
  readonly heldOperations = new HeldOperations(this.nodeInput.bind(this));
  readonly #wasPaused: (now: Instant) => boolean;
  #readiness: NodeReadinessWatch | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** The time at which the timer fires. */
  #timerDue: Instant | undefined;
  #isWorking = false;
  #isClosed = false;
  #clockDue = 0;

  constructor(parts: NodeDriverParts) {
    this.parts = parts;
    this.interpretedCib = interpretedCibReader(parts.node, {
      revision: () => this.changes.revision(),
      now: () => this.now(),
    });
    this.#wasPaused = pauseWatch(parts.node, hardwareClock());
    this.lastShutdown = new ShutdownFile(parts.disk);
    this.qdevice = new QdeviceConnection(parts, (input) => {
      if (input.kind === 'secured')
        this.diagnostics.certificates.set('arbitrator', this.qdevice.expiries);
      this.nodeInput({ kind: 'qdevice', input });
    });
    parts.log.subscribe(this.lostNodes.onNote.bind(this.lostNodes));
    this.rehearsal = new RehearsalCoordinator(this);
    this.diagnostics = new NodeDiagnostics(this);
    this.services = new ServiceWatch(this, this.diagnostics.units);
    const listener = { onFound: this.nodeInput.bind(this), log: parts.log.write };
    this.#unfencingAgents = new UnfencingAgents(parts.runners, listener);
    this.#powerKey = parts.root === '/' ? new PowerKeyLock(parts.log.write) : undefined;
  }

  get readiness(): NodeReadinessWatch {
    const { parts, lostNodes, rehearsal, interpretedCib } = this;
    return (this.#readiness ??= openReadinessWatch(
      { ...parts, lostNodes, interpretedCib },
      rehearsal,
    ));
  }

  start(): void {
    this.#tellClock();
    this.#work();
    this.parts.ring.start();
  }

  now(): Instant {
    return monotonicNow();
  }

  nodeInput(input: NodeInput): void {
    this.#jobs.push(input);
    this.#work();
  }

  onLinkEvent(event: HostLinkEvent): void {
    if (event.kind === 'silent' || event.kind === 'heard' || event.kind === 'presence')
      this.nodeInput(event);
    else if (event.kind === 'unlisted-daemons') this.diagnostics.unlisted.replace(event.daemons);
    else this.changeTimes.onLink(event, wallClockNow());
  }

  /** Sends a request to the node, and resolves with its single response. */
  request(request: OperatorRequest): Promise<OperatorAnswer> {
    return this.#ask((id) => ({ kind: 'request', id, request }));
  }

  /** Sends a quorum request to the node, and resolves with its single response. */
  askQuorum(ask: QuorumAsk): Promise<OperatorAnswer> {
    return this.#ask((id) => ({ kind: 'quorum-ask', id, ask }));
  }

  #ask(input: (id: string) => NodeInput): Promise<OperatorAnswer> {
    const id = `${wallClockNow().toString(36)}-${randomInt(2 ** 47).toString(36)}`;
    return new Promise((resolve) => {
      this.#answers.set(id, resolve);
      this.nodeInput(input(id));
    });
  }

  close(): void {
    this.#isClosed = true;
    this.qdevice.close();
    this.neighbors.close();
    this.#powerKey?.close();
    this.services.close();
    this.diagnostics.preflight.close();
    this.rehearsal.close();
    this.#readiness?.close();
    clearTimeout(this.#timer);
  }

  #work(): void {
    if (this.#isWorking || this.#isClosed) return;
    this.#isWorking = true;
    const stepMs = wallClockNow() - this.now() - this.parts.node.controller.wallOffsetMs;
    if (Math.abs(stepMs) > CLOCK_STEP_MS) this.#tellClock();
    if (this.#wasPaused(this.now())) this.#jobs.unshift({ kind: 'paused' });
    try {
      for (let job = this.#jobs.shift(); job !== undefined; job = this.#jobs.shift()) {
        this.#take(job);
      }
    } catch (cause) {
      this.#isClosed = true;
      this.parts.onBroken(cause);
      return;
    } finally {
      this.#isWorking = false;
    }
    this.#setTimer();
  }

  #take(input: NodeInput): void {
    const effects = stepNode(this.parts.node, input, this.now());
    checkNodeRuntimeInvariants(this.parts.node);
    this.#unfencingAgents.update(this.parts.node.controller.store.configuration);
    this.#powerKey?.update(this.parts.node.fencer.config, this.parts.node.fencer.cluster.self);
    this.lastShutdown.update(this.parts.node.controller.clusterShutdown?.record);
    for (const effect of effects) {
      if (isProcessEffect(effect)) performProcessEffect(this, effect);
      else if (isPersistEffect(effect))
        persistNodeRecord(this.parts, effect, this.nodeInput.bind(this));
      else this.#onNodeEffect(effect);
    }
    this.changeTimes.onQuorum(this.parts.node.controller.quorum, wallClockNow);
    this.diagnostics.update();
    if (!isVoidAttributeStep(input, effects)) {
      this.changes.onStep(input, effects);
      if (!isRoutineMonitorStep(input, effects)) this.readiness.update();
    }
    this.rehearsal.update();
    this.watchdogs.update();
  }

  #onNodeEffect(effect: Exclude<NodeEffect, ProcessEffect | PersistEffect>): void {
    switch (effect.kind) {
      case 'multicast':
      case 'watch-peers':
      case 'exclude-peer':
      case 'check-view':
        performRingEffect(this, effect);
        return;
      case 'disk-prepare':
      case 'disk-commit':
      case 'disk-discard':
      case 'disk-store':
        this.#toDisk(effect);
        return;
      case 'fenced-alive':
        if (effect.flushesFirst === true)
          void this.parts.disk.close().finally(this.#endAtOnce.bind(this, 'panic'));
        else this.#endAtOnce(effect.reaction === 'panic' ? 'panic' : 'fenced');
        return;
      case 'schedule':
        this.#askScheduler(effect);
        return;
      case 'member-message':
        this.diagnostics.receive(effect);
        return;
      case 'answer':
        this.#onAnswer(effect);
        return;
      case 'reread':
      case 'take-over':
        performConfFileEffect(this, effect);
        return;
      case 'qdevice':
        this.qdevice.carryOut(effect.effect);
        return;
      case 'leave':
        this.#leave(effect);
        return;
      case 'note':
        this.parts.log.write(effect);
        return;
    }
  }

  #onAnswer({ id, answer }: NodeEffect & { kind: 'answer' }): void {
    this.#answers.get(id)?.(answer);
    this.#answers.delete(id);
  }

  #askScheduler(effect: NodeEffect & { kind: 'schedule' }): void {
    const { scheduler, decisions, node } = this.parts;
    // If the metadata of a new fence agent changes the input, the controller discards this result.
    this.#unfencingAgents.whenKnown(() => {
      if (!this.#isClosed) scheduler.schedule(effect.seq, effect.cib);
    });
    decisions.onQuestion({ ...effect, root: node.controller.store.root });
  }

  /** Performs a disk effect. Each one is acknowledged before the next begins. */
  #toDisk(effect: ReplicatedCibDiskEffect): void {
    void this.parts.disk.carryOut(effect).then((failure) => {
      this.nodeInput({ kind: 'disk', token: effect.token, failure });
    });
  }

  /**
   * Exits without a clean shutdown. Resources keep running, and the watchdog stays armed because the other nodes rely
   * on it.
   */
  #endAtOnce(code: 'ok' | 'fenced' | 'panic'): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    if (code !== 'ok') this.parts.attributes.remove();
    // Let the clients that requested the stop receive their responses first.
    if (code === 'ok') setTimeout(this.parts.onEndAtOnce, LAST_ANSWERS_MS, code);
    else this.parts.onEndAtOnce(code);
  }

  #leave({ isForced = false, stopped, remembered, stayOut }: NodeEffect & { kind: 'leave' }): void {
    if (isForced) {
      this.#endAtOnce('ok');
      return;
    }
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.parts.attributes.replaceWithStoppedNodes(stopped);
    if (remembered !== undefined) this.parts.disk.rememberNodes(remembered);
    this.parts.ring.leave(stayOut !== undefined).then(this.parts.onLeft, this.parts.onBroken);
  }

  #tellClock(): void {
    this.#clockDue = this.now() + CLOCK_EVERY_MS;
    this.#jobs.unshift({ kind: 'clock', wall: wallClockNow() });
  }

  #setTimer(): void {
    if (this.#isClosed) return;
    const due = earliestInstant(nodeDeadline(this.parts.node), instant(this.#clockDue));
    // Most inputs do not change the deadline.
    if (due === this.#timerDue) return;
    clearTimeout(this.#timer);
    this.#timerDue = due;
    if (due === undefined) return;
    this.#timer = setTimeout(this.#tick.bind(this), Math.max(0, Math.ceil(due - this.now())));
  }

  #tick(): void {
    this.#timerDue = undefined;
    const now = this.now();
    if (now >= this.#clockDue) this.#tellClock();
    const due = nodeDeadline(this.parts.node);
    if (due !== undefined && due <= now) this.#jobs.push({ kind: 'tick' });
    this.#work();
  }
}
