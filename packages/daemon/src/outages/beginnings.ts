/** Dates an outage back to its cause, because clients notice it before the cluster does. */
import type { ServiceState } from '@holdfast/crm-status';
import { findingsFrom } from '@holdfast/findings';

type Service = Pick<ServiceState, 'findings'> & { readonly service: { readonly name: string } };

type Past = {
  /** The end of the service's record, if it has one. */
  readonly recordedUntilMs: number | undefined;
  /** When the nodes that were lost with a part of the service were last heard. */
  readonly lossTimes: readonly number[];
};

/** An older event is not the beginning of an outage. */
const DETECTION_MS_MAX = 300_000;

export class OutageBeginnings {
  /** When each service was last seen with a borrowed address. The loss before it may have left no outage in the record. */
  #borrowedAtMs = new Map<string, number>();

  /** When each hot standby that is down was first seen so. */
  #downAtMs = new Map<string, number>();
  #unconfirmed = new Set<string>();

  /**
   * The hot standbys that only the last observation has found down. A move of their address is far shorter than the time
   * between two observations, which the record would give as its length.
   */
  get unconfirmed(): ReadonlySet<string> {
    return this.#unconfirmed;
  }

  /** `hotDown` has the names of the hot standbys that are down. */
  observe(states: readonly Service[], hotDown: readonly string[], nowMs: number): void {
    this.#unconfirmed = new Set(hotDown.filter((name) => !this.#downAtMs.has(name)));
    this.#downAtMs = new Map(hotDown.map((name) => [name, this.#downAtMs.get(name) ?? nowMs]));
    this.#borrowedAtMs = new Map(
      states.map(({ service: { name }, findings }) => {
        const isBorrowed = findings.some(({ code }) => code === 'address-borrowed');
        return [name, isBorrowed ? nowMs : (this.#borrowedAtMs.get(name) ?? -Infinity)];
      }),
    );
  }

  of({ service, findings }: Service, past: Past, nowMs: number): number {
    const earliestMs = Math.max(nowMs - DETECTION_MS_MAX, past.recordedUntilMs ?? nowMs);
    const borrowedAtMs = this.#borrowedAtMs.get(service.name) ?? -Infinity;
    const failures = findings.filter(({ code }) => code === 'resource-failed');
    const times = [
      ...[...findingsFrom('down', findings), ...failures].flatMap(({ sinceMs }) => sinceMs ?? []),
      ...past.lossTimes.filter((ms) => ms >= borrowedAtMs),
      this.#downAtMs.get(service.name) ?? nowMs,
    ];
    return Math.round(Math.min(nowMs, ...times.filter((ms) => ms >= earliestMs)));
  }
}
