/** Defines the figures of a comparison with Pacemaker, and summarizes their rounds. */
import type { Findings } from '../check.ts';

/** Benchmark names, as accepted by `--only`. */
export type RuntimeMeasure = 'standby' | 'power' | 'load' | 'monitors' | 'start';

export type PairFigure<Measure extends string = string> = {
  /** The benchmark that produces this metric. */
  readonly measure: Measure;
  readonly what: string;
  readonly unit: string;
  /** Pacemaker is not measured. */
  readonly isHoldfastOnly?: boolean;
  /** If set, the checked ratio is Holdfast's excess over Pacemaker, divided by this value. */
  readonly excessUnit?: number;
  /** The figure counts errors, so any round above zero is a violation. */
  readonly mustBeZero?: boolean;
};

export const RUNTIME_FIGURES = {
  manyStarts: {
    measure: 'start',
    what: 'time to start 500 resources added in one commit',
    unit: 's',
  },
  startCpu: {
    measure: 'load',
    what: 'CPU time to start 100 resources added in one commit',
    unit: 's',
  },
  idleCpu: { measure: 'monitors', what: 'CPU with 100 monitors', unit: '%' },
  memory: { measure: 'load', what: 'memory with 100 resources', unit: 'MB' },
  cutController: {
    measure: 'power',
    what: 'failover time after the DC loses power',
    unit: 's',
  },
  cutMember: {
    measure: 'power',
    what: 'failover time after the non-DC node loses power',
    unit: 's',
  },
  standby: {
    measure: 'standby',
    what: 'switchover time after crm node standby',
    unit: 's',
  },
} as const satisfies Readonly<Record<string, PairFigure<RuntimeMeasure>>>;

export type RuntimeFigure = keyof typeof RUNTIME_FIGURES;

/** The result of each round, or NaN if the round failed. Both arrays are in the same order. */
type PairRounds = {
  readonly ours: readonly number[];
  readonly theirs: readonly number[];
};

export type PairSummary = {
  readonly ours: number;
  readonly theirs: number;
  /** Median of the per-round ratios, because the speed of a busy host varies between rounds. */
  readonly ratio: number;
};

/** Returns the median, or NaN if any value is missing. */
export function median(numbers: readonly number[]): number {
  if (numbers.some(Number.isNaN)) return NaN;
  const sorted = numbers.toSorted((a, b) => a - b);
  const middle = (sorted.length - 1) / 2;
  return ((sorted[Math.floor(middle)] ?? NaN) + (sorted[Math.ceil(middle)] ?? NaN)) / 2;
}

export function summarizeRounds({ ours, theirs }: PairRounds): PairSummary {
  const ratio = median(ours.map((value, round) => value / (theirs[round] ?? NaN)));
  return { ours: median(ours), theirs: median(theirs), ratio };
}

export type PairResult = PairRounds & { readonly figure: string; readonly about: PairFigure };

export function pairFindings(results: readonly PairResult[]): Findings {
  const ratios: Record<string, number> = {};
  const violations: Record<string, string> = {};
  for (const { figure, about, ours, theirs } of results) {
    if (about.excessUnit !== undefined)
      ratios[figure] = (median(ours) - median(theirs)) / about.excessUnit;
    else if (about.isHoldfastOnly !== true)
      ratios[figure] = summarizeRounds({ ours, theirs }).ratio;
    if (!ours.every(Number.isFinite)) violations[figure] = 'Holdfast did not complete a round';
    else if (about.mustBeZero === true && ours.some((count) => count > 0))
      violations[figure] = `${about.what}: ${ours.join(', ')}`;
  }
  return { ratios, violations };
}
