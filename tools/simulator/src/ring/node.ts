/**
 * Simulates one ring node: a disk with the ring sequence number, a slightly drifting clock, and the node's
 * incarnations.
 */
import { instant, type Instant, type NodeId, type Prng } from '@holdfast/base';
import {
  ringDeadline,
  RING_PROTOCOL_VERSIONS,
  ring,
  type RingConfig,
  type RingEffect,
  type RingInput,
  stepRing,
} from '@holdfast/totem';
import type { EventQueue } from '@holdfast/world';
import { DRAWN_PROTOCOL, type SimulatedIncarnation } from './node-incarnation.ts';
import { encodeSimulatedPayload } from './message.ts';
import { type RingSimulatorBug, tamper } from './planted-ring-bugs.ts';

/** Number of datagrams that a socket buffers while its process is frozen. */
const SOCKET_MAX = 400;

type Watch = {
  readonly born: (life: SimulatedIncarnation) => void;
  /** Called before a step, to capture the state for comparison afterward. */
  readonly stepBegins: (life: SimulatedIncarnation) => void;
  readonly stepEnds: (life: SimulatedIncarnation, effects: readonly RingEffect[]) => void;
  /** Called as each effect is performed. `diskSeq` is the value that would survive a crash at this point. */
  readonly carriesOut: (life: SimulatedIncarnation, effect: RingEffect, diskSeq: number) => void;
  readonly says: (
    life: SimulatedIncarnation,
    key: { number: number; isSafe: boolean; bytes: number },
  ) => void;
};

type NodeParts = {
  readonly id: NodeId;
  readonly config: RingConfig;
  readonly agenda: EventQueue;
  readonly dice: Prng;
  readonly plant: RingSimulatorBug;
  readonly watch: Watch;
  readonly send: (from: NodeId, to: NodeId | 'all', bytes: Uint8Array) => void;
  readonly nextLife: () => number;
};

export class SimulatedRingNode {
  readonly parts: NodeParts;
  life: SimulatedIncarnation | undefined;
  diskSeq = 0;
  config: RingConfig;
  #frozenUntil = 0;
  #socket: Uint8Array[] = [];
  /** Time of the scheduled wakeup, kept to avoid scheduling a new one on every step. */
  #wakeAt = Infinity;
  /** Number of effects until a planned crash in the middle of a step, or undefined if none is planned. */
  #crashAfter: number | undefined;
  readonly #rate: number;
  readonly #offset: number;

  constructor(parts: NodeParts) {
    this.parts = parts;
    this.config = parts.config;
    this.#rate = 1 + (parts.dice.below(401) - 200) / 1e6;
    this.#offset = parts.dice.below(1_000_000);
  }

  now(): Instant {
    return instant(this.#offset + this.parts.agenda.now() * this.#rate);
  }

  isRunning(): boolean {
    return this.life !== undefined && !this.isFrozen();
  }

  isFrozen(): boolean {
    return this.#frozenUntil > this.parts.agenda.now();
  }

  boot(): void {
    if (this.life !== undefined) return;
    const { id, nextLife, watch } = this.parts;
    const number = nextLife();
    const protocol = number % 2 === 0 ? DRAWN_PROTOCOL : RING_PROTOCOL_VERSIONS;
    const life: SimulatedIncarnation = {
      id,
      number,
      state: ring({ ...this.config, protocol }, this.diskSeq, number, this.now()),
      isDead: false,
      hasLeft: false,
      said: 0,
      deliveredOwn: 0,
      lastRing: 0,
      lastSeq: 0,
    };
    this.life = life;
    this.#frozenUntil = 0;
    this.#socket = [];
    watch.born(life);
    this.feed({ kind: 'start' });
  }

  crash(): void {
    if (this.life !== undefined) this.life.isDead = true;
    this.life = undefined;
    this.#crashAfter = undefined;
  }

  /** Plans a crash in the middle of a step, after the given number of effects. */
  crashWithin(effects: number): void {
    if (this.life !== undefined) this.#crashAfter = effects;
  }

  /** Cancels any planned crash. */
  spare(): void {
    this.#crashAfter = undefined;
  }

  leave(): void {
    if (!this.isRunning() || this.life === undefined) return;
    this.life.hasLeft = true;
    this.feed({ kind: 'leave' });
    this.crash();
  }

  freeze(lengthMs: number): void {
    if (this.life === undefined || this.isFrozen()) return;
    const { agenda, dice } = this.parts;
    this.#frozenUntil = agenda.now() + lengthMs;
    agenda.at(this.#frozenUntil, () => {
      // A thawed process may handle either its timers or its socket first.
      if (dice.chance(1, 2)) this.#wake();
      const waiting = this.#socket;
      this.#socket = [];
      for (const bytes of waiting) this.arrive(bytes);
      this.#wake();
    });
  }

  configure(config: RingConfig): void {
    this.config = config;
    if (this.isRunning()) this.feed({ kind: 'configure', config });
  }

  say(bytes: number, isSafe: boolean): void {
    const { life } = this;
    if (life === undefined || !this.isRunning()) return;
    life.said += 1;
    const number = life.said;
    const { lastRing: afterRing, lastSeq: afterSeq } = life;
    const said = { life: life.number, number, isSafe, afterRing, afterSeq, bytes };
    this.parts.watch.says(life, { number, isSafe, bytes });
    this.feed({ kind: 'multicast', payload: encodeSimulatedPayload(said), isSafe });
  }

  arrive(bytes: Uint8Array): void {
    if (this.life === undefined) return;
    if (this.isFrozen()) {
      if (this.#socket.length < SOCKET_MAX) this.#socket.push(bytes);
      return;
    }
    const heard = tamper(this.parts.plant, this.parts.id, bytes);
    if (heard !== undefined) this.feed({ kind: 'datagram', bytes: heard });
  }

  feed(input: RingInput): void {
    const { life } = this;
    if (life === undefined) return;
    const { plant, watch, dice } = this.parts;
    const now = this.now();
    watch.stepBegins(life);
    plant.before?.(life, now);
    const answered = stepRing(life.state, input, now);
    const effects = plant.after?.(life, answered, dice) ?? answered;
    watch.stepEnds(life, effects);
    for (const effect of effects) {
      if (this.life !== life) return;
      this.#carryOut(life, effect);
    }
    this.#setWake();
  }

  #carryOut(life: SimulatedIncarnation, effect: RingEffect): void {
    if (this.#crashAfter !== undefined) {
      this.#crashAfter -= 1;
      if (this.#crashAfter <= 0) {
        this.crash();
        return;
      }
    }
    if (effect.kind === 'persist-ring-seq') this.diskSeq = effect.seq;
    this.parts.watch.carriesOut(life, effect, this.diskSeq);
    if (effect.kind === 'send') this.parts.send(this.parts.id, effect.to, effect.bytes);
  }

  #setWake(): void {
    const at = this.life === undefined ? undefined : ringDeadline(this.life.state);
    if (at === undefined) return;
    const { agenda } = this.parts;
    const due = Math.max(agenda.now(), (at - this.#offset) / this.#rate + 1e-6);
    if (due >= this.#wakeAt) return;
    this.#wakeAt = due;
    agenda.at(due, () => {
      if (this.#wakeAt === due) this.#wakeAt = Infinity;
      this.#wake();
    });
  }

  #wake(): void {
    if (this.life === undefined || this.isFrozen()) return;
    const at = ringDeadline(this.life.state);
    if (at !== undefined && at <= this.now()) this.feed({ kind: 'tick' });
    else this.#setWake();
  }
}
