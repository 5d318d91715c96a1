/** Records the units that the monitor has restarted alone, because their service works without them. */
import { monotonicNow } from '@holdfast/base';
import type { OperationWarning } from '@holdfast/executor';
import type { UnitProperties } from './unit-properties.ts';

/** The warning outlasts the pauses of a unit that keeps failing, so that it does not come and go. */
const WARNING_MS = 2 * 60_000;
/** A unit that exits again this soon has failed, whatever its exit status. */
const SHORT_RUN_MS = 15_000;

type Exits = {
  readonly restartedAt: number;
  readonly failure: { readonly at: number; readonly result: string } | undefined;
};

export class UnitExits {
  readonly #units = new Map<string, Exits>();

  record({ Id, Result }: UnitProperties): void {
    const now = monotonicNow();
    const known = this.#units.get(Id);
    const hasFailed =
      Result !== 'success' || now - (known?.restartedAt ?? -Infinity) < SHORT_RUN_MS;
    const failure = hasFailed ? { at: now, result: Result } : known?.failure;
    this.#units.set(Id, { restartedAt: now, failure });
  }

  has(unit: string): boolean {
    return this.#units.has(unit);
  }

  forget(unit: string): void {
    this.#units.delete(unit);
  }

  warnings(unit: string): readonly OperationWarning[] {
    const { failure } = this.#units.get(unit) ?? {};
    if (failure === undefined || monotonicNow() - failure.at >= WARNING_MS) return [];
    const message = `${unit} has exited (result: ${failure.result}), and is restarted alone while the service check passes or another program is stopped by hand; see journalctl -u ${unit}`;
    return [{ code: 'unit-exited', message, harmless: true }];
  }
}
