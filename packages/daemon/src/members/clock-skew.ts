/** Measures how far the wall clocks of the other members are from this node's. */
import { formatDuration, milliseconds, type NodeName } from '@holdfast/base';
import { CLOCK_TOLERANCE_MS } from '@holdfast/controller';

export type ClockSkewDrivers = {
  /** Returns the member's wall clock time, or undefined if the member does not report it. */
  readonly readClock: (node: NodeName) => Promise<number | undefined>;
  readonly monotonicNow: () => number;
  readonly wallClockNow: () => number;
};

/** `offsetMs` is relative to the local monotonic clock, so it stays valid if the local wall clock is set. */
type Sample = { readonly offsetMs: number; readonly errorMs: number };

const MEASURE_EVERY_MS = 25_000;

export class ClockSkew {
  readonly #drivers: ClockSkewDrivers;
  readonly #samples = new Map<string, Sample>();
  #last: { readonly view: string; readonly at: number } | undefined;

  constructor(drivers: ClockSkewDrivers) {
    this.#drivers = drivers;
  }

  /** Measures again if the membership has changed or the samples are old. */
  async update(view: string, peers: () => readonly NodeName[]): Promise<void> {
    const { readClock, monotonicNow } = this.#drivers;
    if (this.#last?.view === view && monotonicNow() < this.#last.at + MEASURE_EVERY_MS) return;
    this.#last = { view, at: monotonicNow() };
    for (const node of peers()) {
      const askedAt = monotonicNow();
      const wallMs = await readClock(node);
      const errorMs = (monotonicNow() - askedAt) / 2;
      if (this.#last.view !== view) return;
      if (wallMs === undefined) this.#samples.delete(node);
      else this.#samples.set(node, { offsetMs: wallMs - askedAt - errorMs, errorMs });
    }
  }

  /** Returns how far a member's clock is ahead, or 0 if no difference is proven. A slow response proves none. */
  aheadMs(node: string | undefined): number {
    const sample = this.#samples.get(node ?? '');
    if (sample === undefined) return 0;
    const aheadMs = sample.offsetMs + this.#drivers.monotonicNow() - this.#drivers.wallClockNow();
    return Math.abs(aheadMs) - sample.errorMs > CLOCK_TOLERANCE_MS ? Math.round(aheadMs) : 0;
  }

  records(members: readonly string[]): readonly { node: string; aheadMs: number; nowMs: number }[] {
    return members
      .map((node) => ({ node, aheadMs: this.aheadMs(node) }))
      .filter(({ aheadMs }) => aheadMs !== 0)
      .map((each) => ({ ...each, nowMs: this.#drivers.wallClockNow() + each.aheadMs }));
  }

  warnings(self: string, members: readonly string[]): readonly string[] {
    return this.records(members).map(({ node, aheadMs }) => {
      const length = formatDuration(milliseconds(Math.round(Math.abs(aheadMs) / 1000) * 1000));
      return `the clock of ${node} is ${length} ${aheadMs > 0 ? 'ahead of' : 'behind'} that of ${self}; clock skew affects date rules and log timestamps; run chrony on all nodes`;
    });
  }
}
