/**
 * The event queue that drives virtual time. Events run in time order, and in scheduling order if their times are
 * equal.
 */
import { assert } from '@holdfast/base';

type Entry = { readonly at: number; readonly seq: number; readonly run: () => void };

/** Whole milliseconds since the start of the simulation. */
export type WorldMs = number;

export class EventQueue {
  readonly #heap: Entry[] = [];
  #seq = 0;
  #now: WorldMs = 0;

  now(): WorldMs {
    return this.#now;
  }

  /** Returns the number of events scheduled so far. */
  count(): number {
    return this.#seq;
  }

  after(waitMs: number, run: () => void): void {
    this.at(this.#now + waitMs, run);
  }

  at(when: WorldMs, run: () => void): void {
    assert(when >= this.#now, 'events are not scheduled in the past');
    this.#seq += 1;
    const entry = { at: when, seq: this.#seq, run };
    const heap = this.#heap;
    let index = heap.length;
    heap.push(entry);
    while (index > 0) {
      const parent = (index - 1) >> 1;
      const above = heap[parent];
      if (above === undefined || isBefore(above, entry)) break;
      heap[index] = above;
      index = parent;
    }
    heap[index] = entry;
  }

  /** Runs the next event. If none is due by `until`, advances the time to `until` and returns false. */
  next(until: WorldMs): boolean {
    const first = this.#heap[0];
    if (first === undefined || first.at > until) {
      this.#now = Math.max(this.#now, until);
      return false;
    }
    this.#removeFirst();
    this.#now = first.at;
    first.run();
    return true;
  }

  #removeFirst(): void {
    const heap = this.#heap;
    const last = heap.pop();
    if (last === undefined || heap.length === 0) return;
    let index = 0;
    for (;;) {
      const left = heap[2 * index + 1];
      const right = heap[2 * index + 2];
      if (left === undefined) break;
      const isRight = right !== undefined && isBefore(right, left);
      const child = isRight ? right : left;
      if (isBefore(last, child)) break;
      heap[index] = child;
      index = 2 * index + (isRight ? 2 : 1);
    }
    heap[index] = last;
  }
}

function isBefore(a: Entry, b: Entry): boolean {
  return a.at < b.at || (a.at === b.at && a.seq < b.seq);
}
