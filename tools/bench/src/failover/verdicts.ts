/** Checks the measurements against their targets. */
import { median } from '../runtime/targets.ts';
import type { IdleFigures } from './idle.ts';
import type { FailoverRow } from './rows.ts';

export type FailoverVerdict = {
  readonly row: string;
  readonly what: string;
  readonly holdfast: number;
  /** NaN if Pacemaker was not measured. */
  readonly pacemaker: number;
  readonly ratio: number;
  readonly target: string;
  readonly isMet: boolean;
};

/** The timers of a daemon and the clock of the lab differ by a few milliseconds. */
const QUERIES_MAX = 1.005;

function ratioVerdict(
  about: Pick<FailoverVerdict, 'row' | 'what' | 'holdfast' | 'pacemaker'>,
  ratioMax: number,
): FailoverVerdict {
  const ratio = about.holdfast / about.pacemaker;
  return { ...about, ratio, target: `≤ ${ratioMax}`, isMet: ratio <= ratioMax };
}

/** Compares the medians. If a row allows no outage, its worst round counts. */
export function outageVerdict(
  name: string,
  { what, ratioMax }: Pick<FailoverRow, 'what' | 'ratioMax'>,
  outages: { readonly holdfast: readonly number[]; readonly pacemaker: readonly number[] },
): FailoverVerdict {
  const about = { row: name, what: `${what}, s`, pacemaker: median(outages.pacemaker) };
  if (ratioMax !== undefined)
    return ratioVerdict({ ...about, holdfast: median(outages.holdfast) }, ratioMax);
  const holdfast = Math.max(...outages.holdfast);
  return { ...about, holdfast, ratio: NaN, target: 'no outage', isMet: holdfast === 0 };
}

export function idleVerdicts(holdfast: IdleFigures, pacemaker: IdleFigures): FailoverVerdict[] {
  return [
    ratioVerdict(
      {
        row: 'idle',
        what: 'idle CPU of both nodes, % of one core',
        holdfast: holdfast.cpu,
        pacemaker: pacemaker.cpu,
      },
      1,
    ),
    {
      ...{ row: 'idle', what: 'idle queries per device and node in 10 s' },
      ...{ holdfast: holdfast.queries, pacemaker: pacemaker.queries, ratio: NaN },
      ...{ target: '≤ 1', isMet: holdfast.queries <= QUERIES_MAX },
    },
  ];
}

export function overlapVerdict(holdfast: number, pacemaker: number): FailoverVerdict {
  const what = 'starts while the service was running elsewhere';
  return {
    row: 'overlaps',
    what,
    holdfast,
    pacemaker,
    ratio: NaN,
    target: '0',
    isMet: holdfast === 0,
  };
}
