/** Summarizes the rounds, and finds the violations in them. */
import type { Findings } from '../check.ts';
import { median } from '../runtime/figures.ts';
import type { IdleFigures } from './idle.ts';
import type { FailoverRow } from './rows.ts';

export type FailoverVerdict = {
  readonly row: string;
  readonly what: string;
  readonly holdfast: number;
  /** NaN if Pacemaker was not measured. */
  readonly pacemaker: number;
  readonly ratio: number;
  /** The name under which the figure is checked. */
  readonly figure: string;
  /** The required result, for a figure that is not a ratio. */
  readonly target?: string;
  readonly violation?: string;
};

/** Compares the medians. If a row allows no outage, its worst round counts. */
export function outageVerdict(
  name: string,
  { what, forbidsOutage = false }: Pick<FailoverRow, 'what' | 'forbidsOutage'>,
  outages: { readonly holdfast: readonly number[]; readonly pacemaker: readonly number[] },
): FailoverVerdict {
  const holdfast = forbidsOutage ? Math.max(...outages.holdfast) : median(outages.holdfast);
  const pacemaker = median(outages.pacemaker);
  return {
    ...{ row: name, figure: name, what: `${what}, s` },
    ...{ holdfast, pacemaker, ratio: holdfast / pacemaker },
    ...(forbidsOutage && { target: 'no outage' }),
    ...(forbidsOutage && holdfast > 0 && { violation: 'the service was interrupted' }),
    ...(Number.isNaN(holdfast) && { violation: 'Holdfast did not complete a round' }),
  };
}

export function idleVerdicts(holdfast: IdleFigures, pacemaker: IdleFigures): FailoverVerdict[] {
  return [
    {
      ...{ row: 'idle', figure: 'idle', what: 'idle CPU of both nodes, % of one core' },
      ...{ holdfast: holdfast.cpu, pacemaker: pacemaker.cpu, ratio: holdfast.cpu / pacemaker.cpu },
    },
    {
      ...{ row: 'idle', figure: 'queries', what: 'idle queries per device and node in 10 s' },
      ...{ holdfast: holdfast.queries, pacemaker: pacemaker.queries, ratio: NaN },
    },
  ];
}

export function overlapVerdict(holdfast: number, pacemaker: number): FailoverVerdict {
  const what = 'starts while the service was running elsewhere';
  return {
    ...{ row: 'overlaps', figure: 'overlaps', what, holdfast, pacemaker, ratio: NaN, target: '0' },
    ...(holdfast > 0 && { violation: 'two instances of the service ran at once' }),
  };
}

export function failoverFindings(verdicts: readonly FailoverVerdict[]): Findings {
  const ratios: Record<string, number> = {};
  const violations: Record<string, string> = {};
  for (const { figure, ratio, violation } of verdicts) {
    ratios[figure] = ratio;
    if (violation !== undefined) violations[figure] = violation;
  }
  return { ratios, violations };
}
