/** Limits the wait for each unit that was stopped through systemd. */
import { monotonicNow } from '@holdfast/base';
import {
  type Operation,
  type OperationWarning,
  SUSPENSION_MS,
  UNIT_SUSPENSION,
} from '@holdfast/executor';
import { isUnitDown, type UnitProperties } from './unit-properties.ts';

/** Programs would write to the directory beneath a mount that is missing. */
const SUSPENDABLE = /\.(service|socket|timer|path|target)$/;

/** A recipe's monitor runs every 10 s, and must start the unit before the service check stops waiting for it. */
const WAIT_MS = SUSPENSION_MS - 15_000;

type Watched = { readonly monitors: Set<string>; since: number | undefined };

/**
 * Only a monitor that has seen the unit running waits for it. Maintenance mode replaces the monitors, so a unit that is
 * left stopped at its end is started at once.
 */
export class UnitSuspensions {
  readonly #units = new Map<string, Watched>();

  noteRunning({ Id }: UnitProperties, { intervalMs, userData }: Operation): void {
    if (intervalMs === 0 || !SUSPENDABLE.test(Id)) return;
    const { monitors = new Set<string>() } = this.#units.get(Id) ?? {};
    this.#units.set(Id, { monitors: monitors.add(userData), since: undefined });
  }

  forget(unit: string): void {
    this.#units.delete(unit);
  }

  hasSeenRunning({ Id }: UnitProperties, { userData }: Operation): boolean {
    return this.#units.get(Id)?.monitors.has(userData) === true;
  }

  hasExpired({ Id }: UnitProperties): boolean {
    return monotonicNow() - (this.#units.get(Id)?.since ?? Infinity) >= WAIT_MS;
  }

  /** Begins or continues the wait, and returns the warning. */
  wait(unit: UnitProperties, hasCheck: boolean): OperationWarning {
    const watched = this.#units.get(unit.Id);
    if (watched !== undefined) watched.since ??= monotonicNow();
    const limit = `${SUSPENSION_MS / 60_000} minutes`;
    return {
      code: hasCheck ? UNIT_SUSPENSION.checked : UNIT_SUSPENSION.unchecked,
      message: isUnitDown(unit)
        ? `${unit.Id} was stopped through systemd, and the cluster starts it within ${limit}; to end the wait, run systemctl start ${unit.Id} on that node`
        : `${unit.Id} is being stopped or restarted through systemd, and gets ${limit} for that`,
      harmless: true,
    };
  }
}
