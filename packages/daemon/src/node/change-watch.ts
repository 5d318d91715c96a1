/** Lets clients wait for a change of the node's state instead of polling. */
import { randomUUID } from 'node:crypto';
import type { NodeEffect, NodeInput } from '@holdfast/node';

export class ChangeWatch {
  /** Distinguishes the revisions of this daemon from those of its predecessor. */
  readonly #run = randomUUID().slice(0, 8);
  readonly #waiting = new Set<() => void>();
  #count = 0;

  /** Shared state changes only through the ring, and a change of local state is multicast or logged. */
  onStep(input: NodeInput, effects: readonly NodeEffect[]): void {
    if (input.kind !== 'ring' && !effects.some(isVisibleEffect)) return;
    this.#count += 1;
    for (const wake of this.#waiting) wake();
  }

  /** Resolves with the current revision as soon as it differs from `known`, or after `waitMs`. */
  async next(known: string, waitMs: number): Promise<string> {
    if (known === this.revision())
      await new Promise<void>((resolve) => {
        const wake = (): void => {
          clearTimeout(timer);
          this.#waiting.delete(wake);
          resolve();
        };
        const timer = setTimeout(wake, waitMs).unref();
        this.#waiting.add(wake);
      });
    return this.revision();
  }

  /** Resolves when nothing has changed for `quietMs`, or after about `waitMs`. */
  async untilQuiet(quietMs: number, waitMs: number): Promise<void> {
    for (let waitedMs = 0; waitedMs < waitMs; waitedMs += quietMs) {
      const before = this.#count;
      await new Promise((resolve) => {
        setTimeout(resolve, quietMs).unref();
      });
      if (before === this.#count) return;
    }
  }

  revision(): string {
    return `${this.#run}.${this.#count}`;
  }
}

function isVisibleEffect({ kind }: NodeEffect): boolean {
  return kind === 'multicast' || kind === 'note' || kind === 'disk-commit' || kind === 'answer';
}
