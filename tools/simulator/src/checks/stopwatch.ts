/** Measures for how long conditions have held without a break. */
import type { World } from '@holdfast/world';

/** Reviews are a second apart. After a longer gap, the daemon was stalled or had no view. */
export const REVIEW_GAP_MS = 1500;

export class Stopwatch {
  readonly #world: World;
  readonly #gapMs: number;
  readonly #periods = new Map<string, { readonly since: number; readonly until: number }>();

  /** A condition that has not been observed for more than `gapMs` begins again. */
  constructor(world: World, gapMs = Infinity) {
    this.#world = world;
    this.#gapMs = gapMs;
  }

  heldMs(condition: string, holds: boolean): number {
    const now = this.#world.now();
    const known = this.#periods.get(condition);
    const since = holds && known && now - known.until <= this.#gapMs ? known.since : now;
    if (holds) this.#periods.set(condition, { since, until: now });
    else this.#periods.delete(condition);
    return now - since;
  }
}
