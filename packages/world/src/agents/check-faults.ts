/** Decides how the simulated services answer their service checks. */
import type { CheckAnswer } from '@holdfast/base';

/** A fault of a running service that its monitor does not see. */
export type CheckFault = {
  /** The resource whose check shows the fault. */
  readonly resource: string;
  /** Returns true while the fault affects the node. */
  readonly isActive: (node: string) => boolean;
  readonly effect: 'errors' | 'hangs' | 'refuses' | 'inconclusive' | 'maintenance';
};

export class CheckFaults {
  /** How long each resource needs after its start before it answers. An interrupted warm-up begins again. */
  readonly warmUpMs = new Map<string, number>();
  #faults: CheckFault[] = [];

  add(fault: CheckFault): void {
    this.#faults.push(fault);
  }

  clear(): void {
    this.#faults = [];
    this.warmUpMs.clear();
  }

  /** Returns undefined if the service does not answer at all. */
  answer(
    { node, resource }: { readonly node: string; readonly resource: string },
    uptimeMs: number | undefined,
  ): CheckAnswer | undefined {
    if (uptimeMs === undefined || uptimeMs < (this.warmUpMs.get(resource) ?? 0))
      return { result: 'failed', reason: 'connection refused' };
    const fault = this.#faults.find((each) => each.resource === resource && each.isActive(node));
    switch (fault?.effect) {
      case undefined:
        return { result: 'passed' };
      case 'errors':
        return { result: 'failed', reason: 'HTTP status 500', isDefinite: true };
      case 'refuses':
        return {
          result: 'passed',
          notices: [{ code: 'check-refused', message: 'HTTP status 429' }],
        };
      case 'inconclusive':
        return { result: 'unknown', reason: 'it redirects to another host', hasResponded: true };
      case 'maintenance':
        return { result: 'failed', reason: 'HTTP status 503', postponeMs: 120_000 };
      case 'hangs':
        return undefined;
    }
  }
}
