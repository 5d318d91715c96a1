/** Tells a service's first start, which is no outage until it fails, from a recovery. All times are monotonic. */
import type { ServiceState } from '@holdfast/crm-status';
import { findingRule } from '@holdfast/findings';
import type { Finding } from '@holdfast/ipc';
import { type Cluster, downServices } from '@holdfast/status';

/** A first start has succeeded after `servedMs` of service, and has failed after `stalledMs` without progress. */
const FIRST_START = { servedMs: 3000, stalledMs: 20_000 };
/** A start after a longer stop is like a first one. A shorter stop is recorded as a restart. */
const STOPPED_MS = 60_000;

type Entered = { readonly state: ServiceState['state']; readonly at: number };

/** Returns the resources that were only on silent or lost members. */
export function lostResources(found: Cluster, findings: readonly Finding[]): ReadonlySet<string> {
  const silent = findings.flatMap(({ code, subject }) => (code === 'member-silent' ? subject : []));
  const hasLoss = silent.length > 0 || found.nodes.some(({ isUnclean }) => isUnclean);
  const down = hasLoss ? downServices(found, silent) : [];
  return new Set(down.flatMap(({ id, reason }) => (reason === 'lost' ? id : [])));
}

export class FirstStarts {
  #entered = new Map<string, Entered>();
  #progressAt = -Infinity;

  /** Returns the state in which the service was last observed, and since when. */
  entered(name: string): Entered | undefined {
    return this.#entered.get(name);
  }

  observe(states: readonly ServiceState[], isProgressing: () => boolean, at: number): void {
    this.#entered = new Map(
      states.map(({ service: { name }, state }) => {
        const before = this.#entered.get(name);
        return [name, before?.state === state ? before : { state, at }];
      }),
    );
    if (states.some(({ state }) => state === 'starting') && isProgressing()) this.#progressAt = at;
  }

  isLongStopped(name: string, at: number): boolean {
    const entered = this.#entered.get(name);
    return entered?.state === 'stopped' && at - entered.at > STOPPED_MS;
  }

  /** Returns true if the first start of a service that is not served has failed. */
  hasFailed({ service, findings }: ServiceState, lost: ReadonlySet<string>, at: number): boolean {
    const entered = this.#entered.get(service.name);
    const isStalled =
      entered?.state === 'starting' &&
      at - Math.max(entered.at, this.#progressAt) > FIRST_START.stalledMs;
    return (
      isStalled ||
      findings.some(
        ({ code, subject }) =>
          code === 'no-quorum' || findingRule(code).isFailure === true || lost.has(subject),
      )
    );
  }

  /** Returns true if the first start has neither failed nor succeeded yet. */
  isPending({ service: { name }, state }: ServiceState, at: number): boolean {
    if (state === 'down') return false;
    if (state === 'starting' || state === 'stopped') return true;
    return at - (this.#entered.get(name)?.at ?? 0) < FIRST_START.servedMs;
  }
}
