/** Checks the measured time and memory use of the scheduler against the performance targets. */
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

/** Maximum ratio of the CPU time of a warm run to Pacemaker's, by cluster size. */
const CPU_RATIO_MAX = [
  { n: 1000, nodes: 8, ratioMax: 0.5 },
  { n: 5000, nodes: 8, ratioMax: 0.2 },
];
const CHAIN_RATIO_MAX = 0.5;
/**
 * Limit on the number of resources multiplied by the number of nodes. Above this limit, Pacemaker is slow and is run
 * only if a target requires it.
 */
const COMPARED_MAX = 8000;

export function isComparedSize(size: BenchSize): boolean {
  return size.n * size.nodes <= COMPARED_MAX || targetFor(size) !== undefined;
}

function targetFor({ n, nodes, state }: BenchSize): { ratioMax: number } | undefined {
  if (isChain(state)) return { ratioMax: CHAIN_RATIO_MAX };
  return CPU_RATIO_MAX.find((each) => each.n === n && each.nodes === nodes);
}

const MEMORY_RATIO_MAX = 2;
const EXPONENT_MAX = 1.15;
const EXPONENT_FROM = 100;
const SMALL_MS_MAX = 2;
const SMALL = 10;
/** Node count at which the scaling target and the small-cluster target are checked. */
const NODES = 8;

export function hasGrowthTarget({ nodes }: Pick<BenchSize, 'nodes'>): boolean {
  return nodes === NODES;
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

/** Returns one sentence for each missed target. */
export function broken(rows: readonly Row[]): readonly string[] {
  const misses: string[] = [];
  for (const row of rows) {
    const { n, nodes, state, engine, reference } = row;
    const place = `${n} resources × ${nodes} nodes, ${state}`;
    if (n <= SMALL && nodes <= NODES && engine.cpuMs >= SMALL_MS_MAX) {
      misses.push(`${place}: ${engine.cpuMs.toFixed(2)} ms (target: below ${SMALL_MS_MAX} ms)`);
    }
    if (reference === undefined) continue;
    const target = targetFor(row);
    const ratio = engine.cpuMs / reference.cpuMs;
    if (target !== undefined && ratio > target.ratioMax) {
      misses.push(`${place}: ${ratio.toFixed(2)}× the CPU time (target: ${target.ratioMax}×)`);
    }
    const memory = engine.peakMb / reference.peakMb;
    if (target !== undefined && memory > MEMORY_RATIO_MAX) {
      misses.push(`${place}: ${memory.toFixed(2)}× the memory (target: ${MEMORY_RATIO_MAX}×)`);
    }
  }
  for (const { nodes, state, exponent } of exponents(rows)) {
    if (!hasGrowthTarget({ nodes }) || exponent <= EXPONENT_MAX) continue;
    misses.push(
      `${nodes} nodes, ${state}: grows with exponent ${exponent.toFixed(2)} (target: ${EXPONENT_MAX})`,
    );
  }
  return misses;
}
