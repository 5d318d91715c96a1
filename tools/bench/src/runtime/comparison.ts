/** Benchmarks a Holdfast cluster and a Corosync/Pacemaker cluster alternately in one run. */
import { loadavg } from 'node:os';
import { errorMessage } from '@holdfast/base';
import type { ProgramOptions } from '@holdfast/base/options';
import { runBenchmark } from '../check.ts';
import { type BenchmarkName, recordedRatios } from '../recorded.ts';
import { type PairFigure, pairFindings, type PairResult, summarizeRounds } from './figures.ts';
import { type BenchmarkedPair, type BenchmarkedProduct, withBenchmarkedPair } from './pair.ts';
import { FOR_EVERY_PAIR, FOR_PACEMAKER, missingPeers } from './peers.ts';
import { hostStolenTicks } from './usage.ts';

export const COMPARISON_OPTIONS = {
  '--check': 'flag',
  '--only': 'text',
  '--rounds': { from: 1, to: 100 },
  '--json': 'flag',
} as const;

type Figures = Readonly<Record<string, number>>;

/** Runs one benchmark on a cluster. `whenAllAreReady` is a barrier for clusters that are measured concurrently. */
export type PairMeasure = (
  pair: BenchmarkedPair,
  whenAllAreReady: () => Promise<void>,
) => Promise<Figures>;

type PairComparison = {
  readonly measures: Readonly<Record<string, PairMeasure>>;
  /**
   * Groups of benchmarks that share a cluster, in execution order. A benchmark that leaves too much state behind gets
   * its own cluster.
   */
  readonly ofOnePair: readonly (readonly string[])[];
  /** Benchmarks that run on both products concurrently, so that both see the same host load and speed. */
  readonly sideBySide?: readonly string[];
  readonly figures: Readonly<Record<string, PairFigure>>;
  /**
   * Additional Debian packages that this comparison needs, each mapped to a file that exists if the package is
   * installed.
   */
  readonly peers?: Readonly<Record<string, string>>;
};

const ROUNDS = 3;
const PRODUCTS: readonly BenchmarkedProduct[] = ['holdfast', 'pacemaker'];

let isInterrupted = false;
/** Rejects on Ctrl-C, so that the machines are shut down before the program exits. */
export const interrupted = new Promise<never>((_, reject) => {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
    process.on(signal, () => {
      isInterrupted = true;
      reject(new Error('interrupted'));
    });
});
// Avoid an unhandled rejection between two cluster runs, when nothing is awaiting this promise.
interrupted.catch(() => undefined);

type Rounds = Readonly<Record<BenchmarkedProduct, Figures[]>>;

export function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

export function tellProgress(text: string): void {
  process.stderr.write(`${text}\n`);
}

/** Runs the named benchmarks on one cluster. A benchmark that fails is reported and has no result. */
async function measurePair(
  product: BenchmarkedProduct,
  measures: PairComparison['measures'],
  names: readonly string[],
  whenAllAreReady = (): Promise<void> => Promise.resolve(),
): Promise<Figures> {
  const found: Record<string, number> = {};
  if (names.length === 0) return found;
  try {
    await withBenchmarkedPair(product, interrupted, async (pair) => {
      for (const name of names) {
        tellProgress(`  ${product}: ${name} …`);
        const before = hostStolenTicks();
        const figures = (await measures[name]?.(pair, whenAllAreReady)) ?? {};
        const { stolen, total } = hostStolenTicks();
        const percent = Math.round((100 * (stolen - before.stolen)) / (total - before.total || 1));
        tellProgress(`    ${product}: ${figuresText(figures)}; ${percent} % steal time`);
        Object.assign(found, figures);
      }
    });
  } catch (cause) {
    if (isInterrupted) process.exit(1);
    tellProgress(`  ${product} FAILED: ${errorMessage(cause)}`);
  }
  return found;
}

type Choice = (measure: string, product: BenchmarkedProduct) => boolean;

async function measureRound(
  { measures, ofOnePair, sideBySide = [] }: PairComparison,
  isChosen: Choice,
): Promise<Readonly<Record<BenchmarkedProduct, Figures>>> {
  const round: Record<BenchmarkedProduct, Figures> = { holdfast: {}, pacemaker: {} };
  const measure = async (
    product: BenchmarkedProduct,
    names: readonly string[],
    whenAllAreReady?: () => Promise<void>,
  ): Promise<void> => {
    const chosen = names.filter((name) => isChosen(name, product));
    const found = await measurePair(product, measures, chosen, whenAllAreReady);
    round[product] = { ...round[product], ...found };
  };
  for (const product of PRODUCTS) for (const names of ofOnePair) await measure(product, names);
  for (const name of sideBySide) {
    const meeting = meetingOf(PRODUCTS.length);
    // If one product fails, release the barrier so that the other does not wait for it.
    await Promise.all(
      PRODUCTS.map((product) => measure(product, [name], meeting).finally(() => void meeting())),
    );
  }
  return round;
}

/** Returns a barrier: its promise resolves for all callers once it has been called `count` times. */
function meetingOf(count: number): () => Promise<void> {
  let missing = count;
  let open = (): void => undefined;
  const isOpen = new Promise<void>((resolve) => {
    open = resolve;
  });
  return () => {
    missing -= 1;
    if (missing <= 0) open();
    return isOpen;
  };
}

function figuresText(figures: Figures): string {
  return Object.entries(figures)
    .map(([figure, value]) => `${figure} ${figureText(value)}`)
    .join(', ');
}

export function figureText(value: number): string {
  if (!Number.isFinite(value)) return '–';
  return value.toFixed(value >= 100 ? 0 : value >= 10 ? 1 : 2);
}

export function tableLine([what = '', ...cells]: readonly string[]): string {
  return [what.padEnd(64), ...cells.map((cell) => cell.padStart(9))].join(' ');
}

function printResults(results: readonly PairResult[]): void {
  print(tableLine(['', 'Holdfast', 'Pacemaker', 'ratio']));
  for (const result of results) {
    const { ours, theirs, ratio } = summarizeRounds(result);
    const { what, unit } = result.about;
    print(tableLine([`${what}, ${unit}`, ...[ours, theirs, ratio].map(figureText)]));
  }
}

/** Runs the comparison. Returns false if nothing was compared, or if `--check` failed. */
export async function comparePairs(
  benchmark: BenchmarkName,
  comparison: PairComparison,
  words: ProgramOptions<keyof typeof COMPARISON_OPTIONS>,
): Promise<boolean> {
  const { measures, figures, ofOnePair } = comparison;
  const names = Object.keys(measures);
  const only = words.text('--only')?.split(',') ?? names;
  const unknown = only.find((name) => !names.includes(name));
  if (unknown !== undefined) {
    tellProgress(
      `--only ${unknown}: expected one or more of ${names.join(', ')}, separated by commas`,
    );
    return false;
  }
  const chosen = Object.entries(figures).filter(([, { measure }]) => only.includes(measure));
  const isCompared = chosen.some(([, about]) => about.isHoldfastOnly !== true);
  const ofPacemaker = isCompared ? { ...FOR_PACEMAKER, ...comparison.peers } : {};
  const missing = missingPeers({ ...FOR_EVERY_PAIR, ...ofPacemaker });
  if (missing !== undefined) {
    tellProgress(`nothing was compared: ${missing}`);
    return false;
  }
  const check = { recorded: recordedRatios(benchmark), isCheck: words.has('--check') };
  const { first, problems, isPassed } = await runBenchmark(check, async (suspects) => {
    // A figure depends on what its cluster did before, so benchmarks that share a cluster are repeated together.
    const needed = chosen
      .filter(([figure]) => suspects?.includes(figure) ?? true)
      .flatMap(([, { measure }]) => ofOnePair.find((all) => all.includes(measure)) ?? [measure]);
    const measured = chosen.filter(([, { measure }]) => needed.includes(measure));
    const run = await measureRounds(comparison, measured, words.number('--rounds') ?? ROUNDS);
    printResults(run.results);
    return { ...run, ...pairFindings(run.results) };
  });
  const verdicts = first.results.map((result) => ({
    figure: result.figure,
    ...summarizeRounds(result),
    isHeld: !problems.has(result.figure),
  }));
  if (words.has('--json'))
    print(JSON.stringify({ missed: problems.size, verdicts, rounds: first.rounds }));
  return isPassed;
}

async function measureRounds(
  comparison: PairComparison,
  chosen: readonly (readonly [string, PairFigure])[],
  count: number,
): Promise<{ readonly rounds: Rounds; readonly results: readonly PairResult[] }> {
  const isNeeded: Choice = (name, product) =>
    chosen.some(
      ([, { measure, isHoldfastOnly }]) =>
        measure === name && (product === 'holdfast' || isHoldfastOnly !== true),
    );
  const rounds: Rounds = { holdfast: [], pacemaker: [] };
  for (let round = 1; round <= count; round += 1) {
    tellProgress(`round ${round} of ${count}; host load ${loadavg()[0]?.toFixed(1) ?? '?'}`);
    const figures = await measureRound(comparison, isNeeded);
    for (const product of PRODUCTS) rounds[product].push(figures[product]);
  }
  const results = chosen.map(([figure, about]) => {
    const of = (product: BenchmarkedProduct): number[] =>
      rounds[product].map((each) => each[figure] ?? NaN);
    return { figure, about, ours: of('holdfast'), theirs: of('pacemaker') };
  });
  return { rounds, results };
}
