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
import { benchCib, type BenchSize, CHAINS, STATES } from './input.ts';
import { hasReference, measureEngine, measureReference } from './measure.ts';
import { broken, exponents, isComparedSize, type Row } from './targets.ts';

const CHILD = fileURLToPath(new URL('child-main.js', import.meta.url));
const USAGE = `npm run bench -- scheduler [--check] [--quick] [--runs N] [--json]

  --check   exit with 1 if a target is missed
  --quick   measure only clusters of 8 nodes
  --runs N  the minimum number of runs after warm-up (default: 3)
  --json    print a JSON object as the last line

The inputs "groups" and "clones" are chains in which each resource is colocated with the previous one.
A full run takes about six minutes.
`;
const KINDS = { '--check': 'flag', '--quick': 'flag', '--runs': COUNT, '--json': 'flag' } as const;
type BenchWords = ProgramOptions<keyof typeof KINDS>;

function line(cells: readonly string[]): string {
  return cells.map((cell, index) => (index === 2 ? cell.padEnd(9) : cell.padStart(9))).join(' ');
}

function shown(value: number | undefined, digits: number): string {
  return value === undefined ? '-' : value.toFixed(digits);
}

function measure(directory: string, size: BenchSize, least: number, isCompared: boolean): Row {
  const file = join(directory, 'cib.xml');
  writeFileSync(file, benchCib(size));
  const engine = measureEngine(CHILD, file, least);
  const reference = isCompared && isComparedSize(size) ? measureReference(file) : undefined;
  return { ...size, engine, reference };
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

/**
 * Returns the inputs to measure. All sizes in a series are measured consecutively so that host conditions are nearly
 * the same for each.
 */
function sizes(isQuick: boolean): readonly BenchSize[] {
  const nodeCounts = isQuick ? [8] : [2, 8, 32];
  const growing = nodeCounts.flatMap((nodes) =>
    STATES.flatMap((state) =>
      [10, 100, 1000, 5000]
        .filter((n) => n * nodes <= HISTORIES_MAX)
        .map((n) => ({ n, nodes, state })),
    ),
  );
  return [...CHAINS.filter(({ nodes }) => nodeCounts.includes(nodes) || !isQuick), ...growing];
}

function measureAll(words: BenchWords): readonly Row[] {
  const isCompared = hasReference();
  if (!isCompared)
    process.stdout.write('crm_simulate and time are not installed: skipping the comparison\n');
  process.stdout.write(
    `${line(['resources', 'nodes', 'state', 'ms', 'cpu ms', 'peak MB', 'ref cpu', 'ref MB', 'cpu ratio'])}\n`,
  );
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-bench-'));
  try {
    return sizes(words.has('--quick')).map((size) => {
      const row = measure(directory, size, words.number('--runs') ?? 3, isCompared);
      print(row);
      return row;
    });
  } finally {
    rmSync(directory, { recursive: true });
  }
}

await runTool(USAGE, KINDS, (words) => {
  if (words.has('--check') && !hasReference()) {
    process.stderr.write(
      '--check needs crm_simulate and time. To install them, run: npm run setup:peers\n',
    );
    return false;
  }
  const rows = measureAll(words);
  const growth = exponents(rows);
  for (const { nodes, state, exponent } of growth)
    process.stdout.write(`growth in resources, ${nodes} nodes, ${state}: ${exponent.toFixed(2)}\n`);
  const sentences = broken(rows);
  for (const sentence of sentences) process.stdout.write(`not held: ${sentence}\n`);
  if (words.has('--json'))
    process.stdout.write(`${JSON.stringify({ rows, growth, broken: sentences })}\n`);
  return !words.has('--check') || sentences.length === 0;
});
