/**
 * The last run of each timer. Every member keeps the latest record that it has seen, stores it and publishes it, so
 * that a record survives the loss of its node and a blackout, without a change of the configuration.
 */
import { JOB_OUTCOMES, type TimerRecord } from '@holdfast/runners';
import {
  type MemberReport,
  reportEntries,
  reportText,
  reportTime,
} from '../members/report-values.ts';

/** `serial` orders the records that have the same stamp. */
type Entry = TimerRecord & { readonly timer: string; readonly serial: number };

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

  merge(report: MemberReport): void {
    for (const entry of reportEntries(report)) {
      const stampMs = reportTime(entry['stampMs']);
      if (stampMs === null || !Number.isSafeInteger(stampMs)) continue;
      this.#keepLatest({
        timer: reportText(entry['timer']),
        stampMs,
        outcome: JOB_OUTCOMES.find((each) => each === entry['outcome']) ?? 'none',
        serial: reportTime(entry['serial']) ?? 0,
      });
    }
  }

  retain(isWanted: (timer: string) => boolean): void {
    for (const timer of this.#entries.keys()) if (!isWanted(timer)) this.#entries.delete(timer);
  }

  /** Returns null if there are no records. */
  report(): MemberReport | null {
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
