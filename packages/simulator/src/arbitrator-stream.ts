/**
 * Simulates a TCP connection between a node and the arbitrator. Data arrives complete and in order, but is delayed
 * while the link is cut. One side may close the connection long before the other notices.
 */
import type { SimulationContext } from './simulation-context.ts';

const DELAY_MS = 1;
/** Retry interval while the link is cut. */
const AGAIN_MS = 200;

export class SimulatedStream {
  readonly #stage: SimulationContext;
  readonly #isCut: () => boolean;
  readonly #lanes: Readonly<Record<'node' | 'arbitrator', (() => void)[]>> = {
    node: [],
    arbitrator: [],
  };
  readonly #busy = new Set<'node' | 'arbitrator'>();

  constructor(stage: SimulationContext, isCut: () => boolean) {
    this.#stage = stage;
    this.#isCut = isCut;
  }

  /** Calls `arrive` after everything sent earlier in this direction has arrived. */
  send(to: 'node' | 'arbitrator', arrive: () => void): void {
    this.#lanes[to].push(arrive);
    if (!this.#busy.has(to)) this.#pass(to, DELAY_MS);
  }

  #pass(to: 'node' | 'arbitrator', waitMs: number): void {
    this.#busy.add(to);
    this.#stage.agenda.after(waitMs, () => {
      if (this.#isCut()) {
        this.#pass(to, AGAIN_MS);
        return;
      }
      this.#lanes[to].shift()?.();
      if (this.#lanes[to].length > 0) this.#pass(to, DELAY_MS);
      else this.#busy.delete(to);
    });
  }
}
