/** The histories of all services as one node knows them, and their stored and published form. */
import { gunzipSync, gzipSync } from 'node:zlib';
import type { MemberReport } from '@holdfast/ipc/reports';
import {
  boundedHistory,
  type Change,
  filledHistory,
  gapFrom,
  type History,
  shiftedHistory,
  steppedHistory,
  withChange,
} from './history.ts';

export type Clocks = { readonly wallMs: number; readonly monotonicMs: number };
export type Sighting = { readonly isNew: boolean; readonly changes: readonly Change[] };
export type PackedLedger = { readonly seenAtMs: number; readonly histories: string };

type Histories = ReadonlyMap<string, History>;

export const PACKED_LENGTH_MAX = 48 * 1024;
const UNPACKED_BYTES_MAX = 16 * 1024 * 1024;
const LISTED = { perService: 100, total: 2000 };
const CLOCK_STEP_MS = 1000;
/** A step this soon after the start corrects the time at which the node booted. */
const CLOCK_SYNC_MS = 600_000;
/** A larger step moves the whole record, which would otherwise expire or lie in the future. */
const WRONG_CLOCK_MS = 30 * 86_400_000;
/** A daemon that has observed nothing for this long was frozen. */
const UNOBSERVED_MS = 90_000;

export class OutageLedger {
  #histories: Histories;
  #seenAtMs: number;
  #clocks: Clocks;
  readonly #startedAt: number;
  /** How far the stored times were moved back, because the clock was behind them at the start. */
  #behindMs: number;
  #packed = { json: '', text: '' };

  constructor(stored: MemberReport<'outages'>, clocks: Clocks) {
    const { histories, seenAtMs, aheadMs } = unpack(stored, clocks.wallMs - 1);
    this.#histories = histories;
    this.#seenAtMs = seenAtMs;
    this.#behindMs = aheadMs;
    this.#clocks = clocks;
    this.#startedAt = clocks.monotonicMs;
    this.interrupt();
  }

  /** The time of the last observation. */
  get seenAtMs(): number {
    return this.#seenAtMs;
  }

  get histories(): Histories {
    return this.#histories;
  }

  /** Sets the time for the other methods. A step of the clock changes no length. */
  advance(clocks: Clocks): void {
    const before = this.#clocks;
    const elapsedMs = clocks.monotonicMs - before.monotonicMs;
    const stepMs = Math.round(clocks.wallMs - before.wallMs - elapsedMs);
    this.#clocks = clocks;
    if (Math.abs(stepMs) >= CLOCK_STEP_MS) this.#followStep(stepMs, before);
    if (clocks.wallMs - this.#seenAtMs > UNOBSERVED_MS) this.interrupt();
  }

  /** Records that nothing is known since the last observation. */
  interrupt(): void {
    const change = { condition: gapFrom(this.#seenAtMs), atMs: this.#seenAtMs };
    this.#update((each) => withChange(each, change));
  }

  /** Records the state of every configured service, and forgets the others. */
  observe(sightings: ReadonlyMap<string, Sighting>): void {
    const { wallMs } = this.#clocks;
    this.#histories = new Map(
      [...sightings].map(([name, { isNew, changes }]) => {
        const { sinceMs = wallMs, periods = [] } = this.#histories.get(name) ?? {};
        return [name, changes.reduce(withChange, { sinceMs, isNew, periods })];
      }),
    );
    this.#seenAtMs = wallMs;
  }

  rename(from: string, to: string): void {
    this.#histories = new Map(
      [...this.#histories].map(([name, each]) => [name === from ? to : name, each]),
    );
  }

  /** Merges another member's ledger. `prevails` decides about the times that both have observed. */
  merge(report: MemberReport<'outages'>, prevails: boolean): void {
    const { histories, seenAtMs } = unpack(report, this.#clocks.wallMs);
    this.#update((own, name) => {
      const other = histories.get(name);
      if (other === undefined) return own;
      return prevails
        ? filledHistory(other, own, this.#seenAtMs)
        : filledHistory(own, other, seenAtMs);
    });
  }

  /** Applies the limits of age and size, and returns the result. */
  pack(): PackedLedger {
    const most = Math.min(LISTED.perService, Math.ceil(LISTED.total / this.#histories.size));
    for (let listed = most; listed >= 1; listed = Math.floor(listed / 2)) {
      this.#update((each) => boundedHistory(each, this.#clocks.wallMs, listed));
      const json = JSON.stringify([...this.#histories]);
      if (json !== this.#packed.json)
        this.#packed = { json, text: gzipSync(json).toString('base64') };
      if (this.#packed.text.length <= PACKED_LENGTH_MAX) break;
    }
    return { seenAtMs: this.#seenAtMs, histories: this.#packed.text };
  }

  #followStep(stepMs: number, before: Clocks): void {
    const uptimeMs = before.monotonicMs - this.#startedAt;
    const restoredMs = Math.min(Math.max(0, stepMs), this.#behindMs);
    const restMs = stepMs - restoredMs;
    this.#behindMs = Math.max(0, this.#behindMs - stepMs);
    if (uptimeMs < CLOCK_SYNC_MS && restMs > 0) this.#shift(restMs, before.wallMs - uptimeMs);
    else if (Math.abs(restMs) > WRONG_CLOCK_MS) this.#shift(restMs, -Infinity);
    else {
      this.#update((each) => steppedHistory(each, restMs, this.#seenAtMs + restMs));
      this.#seenAtMs += restMs;
    }
    this.#shift(restoredMs, -Infinity);
  }

  #shift(byMs: number, startMs: number): void {
    this.#update((each) => shiftedHistory(each, byMs, startMs));
    if (this.#seenAtMs >= startMs) this.#seenAtMs += byMs;
  }

  #update(change: (history: History, name: string) => History): void {
    this.#histories = new Map(
      [...this.#histories].map(([name, each]) => [name, change(each, name)]),
    );
  }
}

/** Returns no histories if the report is damaged. A ledger from the future is moved back by `aheadMs`. */
function unpack(
  report: MemberReport<'outages'>,
  nowMs: number,
): { readonly histories: Histories; readonly seenAtMs: number; readonly aheadMs: number } {
  const empty = { histories: new Map<string, History>(), seenAtMs: nowMs, aheadMs: 0 };
  const { seenAtMs, histories: packed = '' } = report;
  if (seenAtMs === undefined) return empty;
  const aheadMs = Math.max(0, seenAtMs - nowMs);
  try {
    const bytes = Buffer.from(packed, 'base64');
    const json = gunzipSync(bytes, { maxOutputLength: UNPACKED_BYTES_MAX }).toString();
    // Only `pack` writes this text, and gzip has verified its checksum.
    const entries = JSON.parse(json) as readonly (readonly [string, History])[];
    const histories = new Map(
      entries.map(([name, each]) => [name, shiftedHistory(each, -aheadMs)]),
    );
    return { histories, seenAtMs: seenAtMs - aheadMs, aheadMs };
  } catch {
    return empty;
  }
}
