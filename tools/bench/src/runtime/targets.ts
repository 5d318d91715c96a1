/** Defines the performance targets relative to Pacemaker, and checks the measured rounds against them. */

/** Benchmark names, as accepted by `--only`. */
export type RuntimeMeasure = 'standby' | 'power' | 'load' | 'monitors' | 'start';

export type PairTarget<Measure extends string = string> = {
  /** The benchmark that produces this metric. */
  readonly measure: Measure;
  readonly what: string;
  readonly unit: string;
} & (
  | { /** Upper limit for Holdfast's result divided by Pacemaker's. */ readonly ratioMax: number }
  | {
      /** Absolute upper limit for Holdfast's result on an otherwise idle host. */ readonly most: number;
    }
);

export const RUNTIME_TARGETS = {
  manyStarts: {
    measure: 'start',
    what: 'time to start 500 resources added in one commit',
    unit: 's',
    ratioMax: 0.3,
  },
  startCpu: {
    measure: 'load',
    what: 'CPU time to start 100 resources added in one commit',
    unit: 's',
    ratioMax: 0.35,
  },
  idleCpu: { measure: 'monitors', what: 'CPU with 100 monitors', unit: '%', ratioMax: 0.9 },
  memory: { measure: 'load', what: 'memory with 100 resources', unit: 'MB', ratioMax: 0.6 },
  cutController: {
    measure: 'power',
    what: 'failover time after the DC loses power',
    unit: 's',
    ratioMax: 0.85,
  },
  cutMember: {
    measure: 'power',
    what: 'failover time after the non-DC node loses power',
    unit: 's',
    ratioMax: 0.85,
  },
  standby: {
    measure: 'standby',
    what: 'switchover time after crm node standby',
    unit: 's',
    ratioMax: 0.5,
  },
} as const satisfies Readonly<Record<string, PairTarget<RuntimeMeasure>>>;

export type RuntimeFigure = keyof typeof RUNTIME_TARGETS;

/** The result of each round, or NaN if the round failed. Both arrays are in the same order. */
type PairRounds = {
  readonly ours: readonly number[];
  readonly theirs: readonly number[];
};

export type PairVerdict = {
  readonly ours: number;
  readonly theirs: number;
  /** Median of the per-round ratios, because the speed of a busy host varies between rounds. */
  readonly ratio: number;
  readonly isHeld: boolean;
};

/** Returns the median, or NaN if any value is missing. */
export function median(numbers: readonly number[]): number {
  if (numbers.some(Number.isNaN)) return NaN;
  const sorted = numbers.toSorted((a, b) => a - b);
  const middle = (sorted.length - 1) / 2;
  return ((sorted[Math.floor(middle)] ?? NaN) + (sorted[Math.ceil(middle)] ?? NaN)) / 2;
}

export function isRatioTarget(
  target: PairTarget,
): target is Extract<PairTarget, { readonly ratioMax: number }> {
  return 'ratioMax' in target;
}

export function judgePairFigure(target: PairTarget, { ours, theirs }: PairRounds): PairVerdict {
  const ratio = median(ours.map((value, round) => value / (theirs[round] ?? NaN)));
  const own = median(ours);
  const isHeld = isRatioTarget(target) ? ratio <= target.ratioMax : own <= target.most;
  return { ours: own, theirs: median(theirs), ratio, isHeld };
}
