/** Derives ratios and growth exponents from the measurements of the scheduler. */
import type { Findings } from '../check.ts';
import { type BenchSize, isChain } from './input.ts';
import type { Measured } from './measure.ts';

export type Row = BenchSize & {
  readonly engine: Measured;
  readonly reference: Measured | undefined;
};

export type Growth = {
  readonly nodes: number;
  readonly state: string;
  readonly exponent: number;
};

/** The node count of the recorded figures. */
export const RECORDED_NODES = 8;
const RECORDED_RESOURCES = [1000, 5000];
/**
 * Limit on the number of resources multiplied by the number of nodes. Above this limit, Pacemaker is slow and is run
 * only for chains and for the recorded node count.
 */
const COMPARED_MAX = 8000;
const EXPONENT_FROM = 100;

export function isComparedSize({ n, nodes, state }: BenchSize): boolean {
  return n * nodes <= COMPARED_MAX || isChain(state) || nodes === RECORDED_NODES;
}

export function isRecordedSize({ n, nodes, state }: BenchSize): boolean {
  const isRecordedState = state === 'fresh' || state === 'steady';
  return isRecordedState && nodes === RECORDED_NODES && RECORDED_RESOURCES.includes(n);
}

/** Returns the least-squares slope of log(CPU) against log(resources), for 100 resources or more. */
export function exponents(rows: readonly Row[]): readonly Growth[] {
  const kinds = new Map<string, Row[]>();
  for (const row of rows) {
    if (row.n < EXPONENT_FROM) continue;
    const key = `${row.nodes} ${row.state}`;
    kinds.set(key, [...(kinds.get(key) ?? []), row]);
  }
  return [...kinds.values()]
    .filter((group) => group.length > 1)
    .map((group) => ({
      nodes: group[0]?.nodes ?? 0,
      state: group[0]?.state ?? '',
      exponent: slope(group.map(({ n, engine }) => [Math.log(n), Math.log(engine.cpuMs)])),
    }));
}

function slope(points: readonly (readonly [x: number, y: number])[]): number {
  const mean = (values: readonly number[]): number =>
    values.reduce((sum, value) => sum + value, 0) / values.length;
  const [meanX, meanY] = [mean(points.map(([x]) => x)), mean(points.map(([, y]) => y))];
  const over = points.reduce((sum, [x, y]) => sum + (x - meanX) * (y - meanY), 0);
  return over / points.reduce((sum, [x]) => sum + (x - meanX) ** 2, 0);
}

/** Returns, for each recorded size, the worst ratio of the CPU times and the ratio of the highest memory peaks. */
export function schedulerRatios(rows: readonly Row[], largest = Infinity): Findings['ratios'] {
  const ratios: Record<string, number> = {};
  for (const n of RECORDED_RESOURCES.filter((each) => each <= largest)) {
    const ofSize = rows.filter((row) => row.n === n && isRecordedSize(row));
    const highest = (value: (row: Row) => number): number => Math.max(...ofSize.map(value));
    ratios[`cpu${n}`] = highest((row) => row.engine.cpuMs / (row.reference?.cpuMs ?? NaN));
    ratios[`memory${n}`] =
      highest((row) => row.engine.peakMb) / highest((row) => row.reference?.peakMb ?? NaN);
  }
  return ratios;
}
