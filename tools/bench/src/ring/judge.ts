/** Defines the performance targets relative to Corosync, and checks whether a comparison meets them. */
import { type LatencyQuantiles, benchmarkMedian } from './measure.ts';

/** One metric for Holdfast and Corosync, each as the median of its rounds. */
export type ComparisonRow = {
  readonly what: string;
  readonly isSealed: boolean;
  readonly unit: string;
  readonly ours: number;
  readonly theirs: number;
  /**
   * The median of the per-round ratios of Holdfast to Corosync. The speed of a shared host varies between rounds, so
   * the two medians may come from different conditions and cannot simply be divided.
   */
  readonly ratio: number;
  /** The target for the ratio: a minimum for throughput, or a maximum for latency. */
  readonly bound: { readonly kind: 'at-least' | 'at-most'; readonly ratio: number } | undefined;
};

/** An absolute time target that involves no comparison. */
export type BenchmarkTimeTarget = {
  readonly what: string;
  readonly ms: number;
  readonly atMostMs: number;
};

export function isBenchmarkTimeTargetMet({ ms, atMostMs }: BenchmarkTimeTarget): boolean {
  return ms <= atMostMs;
}

/**
 * The required throughput as a multiple of Corosync's over knet, by message size. Both use the same encryption
 * setting.
 */
const RATIO_BY_SIZE: Readonly<Record<number, number>> = { 64: 1.5, 512: 1.5, 1400: 1.2 };
const RATIO_ABOVE = 1;
const MEDIAN_RATIO = 1.2;
const P99_RATIO = 2;

export type OursAndTheirs<Value> = { readonly ours: Value; readonly theirs: Value };

/** The result of each round, in the same order for both products. */
type Turns<Value> = OursAndTheirs<readonly Value[]>;

export function throughputRow(
  size: number,
  isSealed: boolean,
  rates: Turns<number>,
): ComparisonRow {
  const ratio = RATIO_BY_SIZE[size] ?? RATIO_ABOVE;
  const what = `${size} B, one sender`;
  return { what, isSealed, unit: 'msg/s', ...middle(rates), bound: { kind: 'at-least', ratio } };
}

/** Returns the latency rows. `where` is `sender` or `receiver`. */
export function latencyRows(
  where: string,
  isSealed: boolean,
  { ours, theirs }: Turns<LatencyQuantiles>,
): readonly ComparisonRow[] {
  const row = (name: keyof LatencyQuantiles, ratio: number | undefined): ComparisonRow => ({
    what: `${name.replace('999', '99.9')} at the ${where}, idle`,
    isSealed,
    unit: 'µs',
    ...middle({ ours: ours.map((each) => each[name]), theirs: theirs.map((each) => each[name]) }),
    bound: ratio === undefined ? undefined : { kind: 'at-most', ratio },
  });
  return [row('p50', MEDIAN_RATIO), row('p99', P99_RATIO), row('p999', undefined)];
}

function middle({ ours, theirs }: Turns<number>): Pick<ComparisonRow, 'ours' | 'theirs' | 'ratio'> {
  const ratios = ours.map((value, turn) => value / (theirs[turn] ?? NaN));
  return {
    ours: benchmarkMedian(ours),
    theirs: benchmarkMedian(theirs),
    ratio: benchmarkMedian(ratios),
  };
}

/** Returns true if the margin by which the target was met or missed is within the noise of a busy host. */
export function isClose(row: ComparisonRow): boolean {
  const { bound } = row;
  if (bound === undefined) return false;
  const share = row.ratio / bound.ratio;
  return share > 1 / CLOSE && share < CLOSE;
}

const CLOSE = 1.25;

/** Returns whether a row meets its target. A row without a target passes, and a missing measurement fails. */
export function isBenchmarkComparisonMet(row: ComparisonRow): boolean {
  const { bound, ratio } = row;
  if (bound === undefined) return true;
  return bound.kind === 'at-least' ? ratio >= bound.ratio : ratio <= bound.ratio;
}
