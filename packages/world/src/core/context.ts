/** What all parts of a world share: virtual time, random streams, the log, events, and the first violation. */
import type { Prng } from '@holdfast/base';
import { EventQueue } from './event-queue.ts';
import type { WorldEvent, WorldEventKind } from './events.ts';
import { History } from './history.ts';
import { randomStream } from './random.ts';

export type Violation = {
  /** The name of the check, such as `two-owners`. */
  readonly checker: string;
  readonly at: number;
  readonly text: string;
};

type Listener<Kind extends WorldEventKind> = (event: WorldEvent<Kind>) => void;

/** Maximum number of events in a run. More indicate a livelock, in which virtual time barely advances. */
const EVENTS_MAX = 3_000_000;

export class Context {
  readonly queue = new EventQueue();
  readonly history = new History();
  /** The first violation, which ends the run. */
  violation: Violation | undefined;
  /** If set, only this check ends the run. A test can then see the harm that follows a broken rule. */
  soleChecker: string | undefined;
  readonly #seed: number;
  readonly #listeners = new Map<WorldEventKind, Listener<never>[]>();

  constructor(seed: number) {
    this.#seed = seed;
  }

  now(): number {
    return this.queue.now();
  }

  /** Creates a random stream. Two streams with the same name produce the same numbers. */
  random(name: string): Prng {
    return randomStream(this.#seed, name);
  }

  log(who: string, text: string): void {
    this.history.add(this.now(), who, text);
  }

  on<Kind extends WorldEventKind>(kind: Kind, listener: Listener<Kind>): void {
    this.#listeners.set(kind, [...(this.#listeners.get(kind) ?? []), listener]);
  }

  emit<Kind extends WorldEventKind>(kind: Kind, event: WorldEvent<Kind>): void {
    const listeners = this.#listeners.get(kind) as Listener<Kind>[] | undefined;
    if (listeners !== undefined) for (const listener of listeners) listener(event);
  }

  report(checker: string, text: string): void {
    this.log('CHECKER', `${checker}: ${text}`);
    if (checker === (this.soleChecker ?? checker))
      this.violation ??= { checker, at: this.now(), text };
  }

  /** Advances virtual time by `lengthMs`. Returns false as soon as a check has reported a violation. */
  run(lengthMs: number): boolean {
    const until = this.now() + lengthMs;
    while (this.violation === undefined && this.queue.next(until)) {
      if (this.queue.count() > EVENTS_MAX)
        this.report('liveness', `the simulation did not finish within ${EVENTS_MAX} events`);
    }
    return this.violation === undefined;
  }
}
