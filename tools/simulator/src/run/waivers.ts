/** Tracks which guarantees of docs/guarantees.md a setting or an operator has waived in a run. */
import type { World } from '@holdfast/world';

export type Guarantee =
  /** A resource has one owner, and a node counts as down only with proof. */
  | 'one-owner'
  /** Two partitions are never quorate at the same time. */
  | 'one-quorum'
  /** A node that has not seen a peer since it started does not fence. */
  | 'no-lone-fencing'
  /** Resources stop in the order of their dependencies. The cluster cannot stop an unmanaged resource. */
  | 'stop-order';

export class Waivers {
  readonly #world: World;
  readonly #waived = new Set<Guarantee>();

  constructor(world: World) {
    this.#world = world;
  }

  waive(guarantee: Guarantee, because: string): void {
    if (!this.#waived.has(guarantee))
      this.#world.log('CHECKER', `${guarantee} is waived because ${because}`);
    this.#waived.add(guarantee);
  }

  has(guarantee: Guarantee): boolean {
    return this.#waived.has(guarantee);
  }
}
