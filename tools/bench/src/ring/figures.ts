/** Summarizes the rounds of a comparison with Corosync. */
import type { Findings } from '../check.ts';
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
};

export type OursAndTheirs<Value> = { readonly ours: Value; readonly theirs: Value };

/** The result of each round, in the same order for both products. */
type Turns<Value> = OursAndTheirs<readonly Value[]>;

export function throughputRow(
  size: number,
  isSealed: boolean,
  rates: Turns<number>,
): ComparisonRow {
  const what = `${size} B, one sender`;
  return { what, isSealed, unit: 'msg/s', ...middle(rates) };
}

/** Returns the latency rows. `where` is `sender` or `receiver`. */
export function latencyRows(
  where: string,
  isSealed: boolean,
  { ours, theirs }: Turns<LatencyQuantiles>,
): readonly ComparisonRow[] {
  const row = (name: keyof LatencyQuantiles): ComparisonRow => ({
    what: `${name.replace('999', '99.9')} at the ${where}, idle`,
    isSealed,
    unit: 'µs',
    ...middle({ ours: ours.map((each) => each[name]), theirs: theirs.map((each) => each[name]) }),
  });
  return [row('p50'), row('p99'), row('p999')];
}

function middle({ ours, theirs }: Turns<number>): Pick<ComparisonRow, 'ours' | 'theirs' | 'ratio'> {
  const ratios = ours.map((value, turn) => value / (theirs[turn] ?? NaN));
  return {
    ours: benchmarkMedian(ours),
    theirs: benchmarkMedian(theirs),
    ratio: benchmarkMedian(ratios),
  };
}

export type CorosyncComparison = {
  readonly isSealed: boolean;
  readonly rows: readonly ComparisonRow[];
  readonly formedMs: OursAndTheirs<number>;
  readonly memoryKb: OursAndTheirs<number>;
};

/** Returns the ratios with encryption. Those without it are not recorded. */
export function ringRatios(comparisons: readonly CorosyncComparison[]): Findings['ratios'] {
  const encrypted = comparisons.find(({ isSealed }) => isSealed);
  if (encrypted === undefined) return {};
  return {
    ...Object.fromEntries(encrypted.rows.map(({ what, ratio }) => [what, ratio])),
    memory: encrypted.memoryKb.ours / encrypted.memoryKb.theirs,
  };
}
