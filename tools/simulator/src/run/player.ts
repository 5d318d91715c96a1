/** Plays the steps of a scenario at their times, or at the moments at which they are aimed. */
import type { Host } from '@holdfast/world';
import { type Moment, primitivesOf, type Step } from '../scenario/scenario.ts';
import { stepKind } from '../steps/kinds.ts';
import type { Stage } from '../steps/step-kind.ts';
import { watchMoments } from './moments.ts';

/** An aimed step is dropped if its moment does not occur within this time. */
const ARMED_MS = 30_000;

export class Player {
  /** The steps that have taken place, each with its actual time and nodes, so that it no longer needs to be aimed. */
  readonly played = new Map<Step, Step>();
  /** The time from which the steps count, or undefined until the player is started. */
  startedAt: number | undefined;
  readonly #stage: Stage;
  readonly #onStep: (step: Step, node: string) => void;
  readonly #armed = new Set<Step>();
  readonly #undos = new Set<() => void>();
  #busyUntil = 0;
  #isOver = false;

  constructor(stage: Stage, onStep: (step: Step, node: string) => void) {
    this.#stage = stage;
    this.#onStep = onStep;
    watchMoments(stage.world, (moment, node) => {
      this.#onMoment(moment, node);
    });
  }

  start(steps: readonly Step[]): void {
    const { queue } = this.#stage.world;
    this.startedAt = queue.now();
    // Arm the aimed steps first, because another step at the same time may cause their moment immediately.
    for (const step of steps.filter(({ when }) => when !== undefined)) {
      queue.after(step.atMs, () => this.#armed.add(step));
      queue.after(step.atMs + ARMED_MS, () => this.#armed.delete(step));
    }
    for (const step of steps.filter(({ when }) => when === undefined))
      queue.after(step.atMs, () => {
        this.#play(step, undefined);
      });
  }

  end(): void {
    this.#isOver = true;
    for (const undo of this.#undos) undo();
  }

  /** Returns true if every step that has a duration has ended, and no lasting step has been played. */
  isQuiet(): boolean {
    return this.#stage.world.now() >= this.#busyUntil;
  }

  #onMoment(moment: Moment, node: string): void {
    for (const step of this.#armed) {
      if (step.when !== moment) continue;
      this.#armed.delete(step);
      this.#stage.world.queue.after(step.delayMs ?? 0, () => {
        this.#play(step, node);
      });
      return;
    }
  }

  #play(step: Step, actor: string | undefined): void {
    if (this.startedAt === undefined || this.#isOver) return;
    const { world } = this.#stage;
    const [host, peer] = [this.#select(step.node, actor), this.#select(step.peer, actor)];
    const fixed = { ...step };
    delete fixed.when;
    delete fixed.delayMs;
    this.played.set(step, { ...fixed, atMs: world.now() - this.startedAt, node: host.name });
    this.#busyUntil = Math.max(
      this.#busyUntil,
      world.now() + (LASTING.has(step.kind) ? Infinity : (step.forMs ?? 0)),
    );
    this.#onStep(step, host.name);
    const afterward = (undo: () => void): void => {
      world.queue.after(step.forMs ?? 0, () => {
        if (!this.#isOver) undo();
      });
    };
    const atTheLatest = (undo: () => void): void => {
      this.#undos.add(undo);
      afterward(() => {
        this.#undos.delete(undo);
        undo();
      });
    };
    stepKind(step.kind).apply({ ...this.#stage, step, host, peer, afterward, atTheLatest });
  }

  #select(selector: string | undefined, actor: string | undefined): Host {
    const {
      world: { hosts },
      cluster,
    } = this.#stage;
    const [resource = ''] = cluster.resources.flatMap(primitivesOf);
    const actorIndex = hosts.findIndex(({ name }) => name === actor);
    const tests: Readonly<Record<string, (host: Host, index: number) => boolean>> = {
      '@actor': (_, index) => index === actorIndex,
      '@other': (_, index) => index === (actorIndex + 1) % hosts.length,
      '@dc': ({ id, daemon }) => daemon?.node.controller.replica.seniority[0] === id,
      '@unpromoted': ({ services }) => services.get(resource)?.isPromoted === false,
      '@owner': ({ services }) => services.get(resource) !== undefined,
    };
    const promoted =
      selector === '@owner'
        ? hosts.find(({ services }) => services.get(resource)?.isPromoted)
        : undefined;
    const found =
      promoted ?? hosts.find(tests[selector ?? ''] ?? (({ name }) => name === selector));
    return found ?? (hosts[0] as Host);
  }
}

/** The kinds whose effect may last until the final repair, without being visible in a settled cluster. */
const LASTING: ReadonlySet<string> = new Set([
  'agent-fails',
  'agent-hangs',
  'no-quorum-policy',
  'reload',
  'stop-device',
  'change-reset-wait',
  'move',
  'ban',
  'standby',
  'maintenance',
  'node-maintenance',
  'unmanage',
  'stop-daemon',
  'wrong-sbd-file',
  'unblock',
  'expect-votes',
  'fence',
]);
