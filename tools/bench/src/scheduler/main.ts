/**
 * Entry point of `npm run bench -- scheduler`. Benchmarks the scheduler on clusters of increasing size, and benchmarks
 * Pacemaker on the same files.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ProgramOptions } from '@holdfast/base/options';
import { COUNT, runTool } from '@holdfast/harness/command.js';
import { CHECK_HELP, runBenchmark } from '../check.ts';
import { recordedRatios } from '../recorded.ts';
import { median } from '../runtime/figures.ts';
import { benchCib, type BenchSize, CHAINS, STATES } from './input.ts';
import { hasReference, type Measured, measureEngine, measureReference } from './measure.ts';
import {
  exponents,
  isComparedSize,
  isRecordedSize,
  RECORDED_NODES,
  type Row,
  schedulerRatios,
} from './figures.ts';

const CHILD = fileURLToPath(new URL('child-main.js', import.meta.url));
const GROWTH_TURNS = 3;
const USAGE = `npm run bench -- scheduler [--check] [--quick] [--largest N] [--runs N] [--json]

  --check      ${CHECK_HELP}
  --quick      measure only clusters of 8 nodes
  --largest N  measure only clusters of at most N resources
  --runs N     the minimum number of runs after warm-up (default: 3)
  --json       print a JSON object as the last line

The inputs "groups" and "clones" are chains in which each resource is colocated with the previous one.
Pacemaker needs several minutes for each cluster of 5,000 resources.
`;
const KINDS = {
  '--check': 'flag',
  '--quick': 'flag',
  '--largest': COUNT,
  '--runs': COUNT,
  '--json': 'flag',
} as const;
type BenchWords = ProgramOptions<keyof typeof KINDS>;

function line(cells: readonly string[]): string {
  return cells.map((cell, index) => (index === 2 ? cell.padEnd(9) : cell.padStart(9))).join(' ');
}

function shown(value: number | undefined, digits: number): string {
  return value === undefined ? '-' : value.toFixed(digits);
}

/**
 * Measures inputs that differ only in size. The sizes take turns, because a change in the speed of the host would
 * otherwise look like growth. Pacemaker runs afterward, since it can take minutes.
 */
function measureSeries(
  directory: string,
  series: readonly BenchSize[],
  least: number,
  isCompared: boolean,
): readonly Row[] {
  const inputs = series.map((size) => {
    const file = join(directory, `${size.n}.xml`);
    writeFileSync(file, benchCib(size));
    const turns: Measured[] = [];
    return { size, file, turns };
  });
  const turnCount = series.some(({ nodes }) => nodes === RECORDED_NODES) ? GROWTH_TURNS : 1;
  for (let turn = 0; turn < turnCount; turn += 1)
    for (const { file, turns } of inputs) turns.push(measureEngine(CHILD, file, least));
  return inputs.map(({ size, file, turns }) => {
    const medianOf = (name: keyof Measured): number => median(turns.map((each) => each[name]));
    const engine = {
      wallMs: medianOf('wallMs'),
      cpuMs: medianOf('cpuMs'),
      peakMb: medianOf('peakMb'),
    };
    const reference = isCompared && isComparedSize(size) ? measureReference(file) : undefined;
    const row = { ...size, engine, reference };
    print(row);
    return row;
  });
}

function print({ n, nodes, state, engine, reference }: Row): void {
  const ratio = reference === undefined ? undefined : engine.cpuMs / reference.cpuMs;
  process.stdout.write(
    `${line([
      String(n),
      String(nodes),
      state,
      shown(engine.wallMs, 2),
      shown(engine.cpuMs, 2),
      shown(engine.peakMb, 0),
      shown(reference?.cpuMs, 0),
      shown(reference?.peakMb, 0),
      shown(ratio, 3),
    ])}\n`,
  );
}

/**
 * Limit on the number of resources multiplied by the number of nodes. A larger CIB would exceed the 64 MB read limit.
 */
const HISTORIES_MAX = 40_000;

function allSeries(isQuick: boolean): readonly (readonly BenchSize[])[] {
  const nodeCounts = isQuick ? [RECORDED_NODES] : [2, 8, 32];
  const growing = nodeCounts.flatMap((nodes) =>
    STATES.map((state) =>
      [10, 100, 1000, 5000]
        .filter((n) => n * nodes <= HISTORIES_MAX)
        .map((n) => ({ n, nodes, state })),
    ),
  );
  const chains = CHAINS.filter(({ nodes }) => nodeCounts.includes(nodes) || !isQuick);
  return [...chains.map((size) => [size]), ...growing];
}

function measureAll(words: BenchWords, isChosen: (size: BenchSize) => boolean): readonly Row[] {
  const isCompared = hasReference();
  if (!isCompared)
    process.stdout.write('crm_simulate and time are not installed: skipping the comparison\n');
  process.stdout.write(
    `${line(['resources', 'nodes', 'state', 'ms', 'cpu ms', 'peak MB', 'ref cpu', 'ref MB', 'cpu ratio'])}\n`,
  );
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-bench-'));
  try {
    return allSeries(words.has('--quick')).flatMap((series) =>
      measureSeries(directory, series.filter(isChosen), words.number('--runs') ?? 3, isCompared),
    );
  } finally {
    rmSync(directory, { recursive: true });
  }
}

await runTool(USAGE, KINDS, async (words) => {
  if (words.has('--check') && !hasReference()) {
    process.stderr.write(
      '--check needs crm_simulate and time. To install them, run: npm run setup:peers\n',
    );
    return false;
  }
  const largest = words.number('--largest') ?? Infinity;
  const check = { recorded: recordedRatios('scheduler'), isCheck: words.has('--check') };
  const { first, problems, isPassed } = await runBenchmark(check, (suspects) => {
    const rows = measureAll(
      words,
      (size) => size.n <= largest && (suspects === undefined || isRecordedSize(size)),
    );
    return { rows, ratios: hasReference() ? schedulerRatios(rows, largest) : {} };
  });
  const { rows } = first;
  const growth = exponents(rows);
  for (const { nodes, state, exponent } of growth)
    process.stdout.write(`growth in resources, ${nodes} nodes, ${state}: ${exponent.toFixed(2)}\n`);
  if (words.has('--json'))
    process.stdout.write(`${JSON.stringify({ rows, growth, broken: [...problems.values()] })}\n`);
  return isPassed;
});
