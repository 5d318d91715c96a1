/** Checks that the fencings and self-resets in a technician's history are bounded. */
import { OCF } from '@holdfast/base';
import type { World } from '@holdfast/world';

export const PER_RESOURCE_MAX = 2;
/** The number of times that one node may go down before the next fault or repair. */
const PER_MOVE_MAX = 3;

export class FencingBounds {
  readonly #sinceMove = new Map<string, number>();
  /** The nodes on which the broken resource has failed to stop since they booted and since the last move. */
  readonly #stuck = new Set<string>();
  #forResource = 0;

  constructor(world: World, broken: string) {
    world.on('operation-ended', ({ node, op, rc }) => {
      if (op.resource === broken && op.task === 'stop' && rc !== OCF.ok) this.#stuck.add(node);
    });
    world.on('powered-off', ({ node, cause }) => {
      const wasStuck = this.#stuck.delete(node);
      if (cause === 'supply') return;
      const count = (this.#sinceMove.get(node) ?? 0) + 1;
      this.#sinceMove.set(node, count);
      this.#forResource += Number(wasStuck);
      if (this.#forResource > PER_RESOURCE_MAX)
        world.report('fence-bound', `${broken} has caused ${this.#forResource} fencings or resets`);
      if (count > PER_MOVE_MAX)
        world.report(
          'fence-bound',
          `${node} has been fenced or reset ${count} times without a new fault`,
        );
    });
  }

  onMove(): void {
    this.#sinceMove.clear();
    this.#stuck.clear();
  }

  onResourceRepaired(): void {
    this.#forResource = 0;
  }
}
