/** Faults that wait for a matching agent run. */
import type { Operation } from '@holdfast/executor';
import type { AgentRun } from './model.ts';

/** A fault of the next runs that match. A field that is undefined matches every run. */
export type AgentFault = {
  readonly task: string;
  readonly effect: NonNullable<AgentRun['fault']>;
  readonly node?: string | undefined;
  readonly resource?: string | undefined;
  /** The number of runs that are affected. The default is 1. */
  readonly times?: number | undefined;
  readonly sparesProbes?: boolean;
  /** Whether the fault remains when all others are repaired. */
  readonly isPermanent?: boolean;
};

export class AgentFaults {
  #waiting: { readonly fault: AgentFault; left: number }[] = [];

  add(fault: AgentFault): void {
    this.#waiting.push({ fault, left: fault.times ?? 1 });
  }

  remove(fault: AgentFault): void {
    this.#waiting = this.#waiting.filter((each) => each.fault !== fault);
  }

  /** Returns true if the resource's monitor on the node fails every time. */
  isUnusable(node: string, resource: string): boolean {
    return this.#waiting.some(
      ({ fault, left }) =>
        left === Infinity &&
        fault.task === 'monitor' &&
        fault.node === node &&
        fault.resource === resource,
    );
  }

  clear(): void {
    this.#waiting = this.#waiting.filter(({ fault }) => fault.isPermanent === true);
  }

  /** Returns the fault that this run must show, if any. */
  take(node: string, op: Operation): AgentRun['fault'] {
    const isProbe = op.task === 'monitor' && op.intervalMs === 0;
    const found = this.#waiting.find(
      ({ fault, left }) =>
        left > 0 &&
        !(isProbe && fault.sparesProbes === true) &&
        fault.task === op.task &&
        (fault.node ?? node) === node &&
        (fault.resource ?? op.resource) === op.resource,
    );
    if (found !== undefined) found.left -= 1;
    return found?.fault.effect;
  }
}
