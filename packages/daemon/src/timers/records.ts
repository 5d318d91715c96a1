/**
 * The last run of each timer. Every member keeps the latest record that it has seen, stores it and publishes it, so
 * that a record survives the loss of its node and a blackout, without a change of the configuration.
 */
import type { MemberReport, ReportEntry } from '@holdfast/ipc/reports';
import type { TimerRecord } from '@holdfast/runners';

type Entry = ReportEntry<'timers'>;

/** A stamp that is further ahead comes from a wrong clock, and must not hide the runs that follow it. */
const AHEAD_MS_MAX = 3_600_000;

export class TimerRecords {
  readonly #entries = new Map<string, Entry>();
  readonly #wallClockNow: () => number;

  constructor(wallClockNow: () => number) {
    this.#wallClockNow = wallClockNow;
  }

  read(timer: string): TimerRecord | undefined {
    return this.#entries.get(timer);
  }

  write(timer: string, { stampMs, outcome }: TimerRecord): void {
    const known = this.#entries.get(timer);
    if (known?.stampMs !== stampMs || known.outcome !== outcome)
      this.#keepLatest({ timer, stampMs, outcome, serial: (known?.serial ?? 0) + 1 });
  }

  merge(report: MemberReport<'timers'> | undefined): void {
    for (const entry of report?.entries ?? []) this.#keepLatest(entry);
  }

  retain(isWanted: (timer: string) => boolean): void {
    for (const timer of this.#entries.keys()) if (!isWanted(timer)) this.#entries.delete(timer);
  }

  /** Returns null if there are no records. */
  report(): MemberReport<'timers'> | null {
    return this.#entries.size === 0 ? null : { entries: [...this.#entries.values()] };
  }

  #keepLatest(entry: Entry): void {
    const known = this.#entries.get(entry.timer);
    const limitMs = this.#wallClockNow() + AHEAD_MS_MAX;
    const rank = ({ stampMs }: Entry): number => (stampMs > limitMs ? 0 : stampMs);
    if (known === undefined || (rank(entry) - rank(known) || entry.serial - known.serial) > 0)
      this.#entries.set(entry.timer, entry);
  }
}
