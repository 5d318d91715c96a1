/**
 * Benchmarks a Holdfast cluster and a Corosync/Pacemaker cluster alternately in one run, and checks the results
 * against the targets.
 */
import { existsSync } from 'node:fs';
import { loadavg } from 'node:os';
import { errorMessage } from '@holdfast/base';
import type { ProgramOptions } from '@holdfast/base/options';
import { type BenchmarkedPair, type BenchmarkedProduct, withBenchmarkedPair } from './pair.ts';
import { isRatioTarget, judgePairFigure, type PairTarget, type PairVerdict } from './targets.ts';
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
  readonly targets: Readonly<Record<string, PairTarget>>;
  /**
   * Additional Debian packages that this comparison needs, each mapped to a file that exists if the package is
   * installed.
   */
  readonly peers?: Readonly<Record<string, string>>;
};

const ROUNDS = 3;
const PRODUCTS: readonly BenchmarkedProduct[] = ['holdfast', 'pacemaker'];
export const FOR_EVERY_PAIR = {
  iproute2: '/usr/bin/ip',
  'pacemaker-resource-agents': '/usr/lib/ocf/resource.d/pacemaker/Dummy',
  snmp: '/usr/bin/snmpset',
};
/** These packages are not needed if only Holdfast's absolute results are checked. */
export const FOR_PACEMAKER = {
  corosync: '/usr/sbin/corosync',
  crmsh: '/usr/sbin/crm',
  pacemaker: '/usr/sbin/pacemakerd',
  'pacemaker-cli-utils': '/usr/sbin/crm_mon',
};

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

/** Returns the reason why the comparison cannot run here, or undefined if all prerequisites are met. */
export function missingPeers(peers: Readonly<Record<string, string>>): string | undefined {
  if (process.getuid?.() !== 0) return 'simulated machines require root privileges';
  const missing = Object.entries(peers).flatMap(([name, path]) => (existsSync(path) ? [] : [name]));
  if (missing.length === 0) return undefined;
  return `Debian packages are missing: apt-get install -y ${missing.join(' ')}`;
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

function verdictLine(target: PairTarget, { ours, theirs, ratio, isHeld }: PairVerdict): string {
  const { what, unit } = target;
  const limit = isRatioTarget(target) ? `≤ ${target.ratioMax}` : `≤ ${target.most} ${unit}`;
  const held = isHeld ? 'yes' : 'NO';
  return tableLine([`${what}, ${unit}`, ...[ours, theirs, ratio].map(figureText), limit, held]);
}

/** Runs the comparison. Returns false if nothing was compared, or if `--check` was given and a target was missed. */
export async function comparePairs(
  comparison: PairComparison,
  words: ProgramOptions<keyof typeof COMPARISON_OPTIONS>,
): Promise<boolean> {
  const { measures, targets } = comparison;
  const names = Object.keys(measures);
  const only = words.text('--only')?.split(',') ?? names;
  const unknown = only.find((name) => !names.includes(name));
  if (unknown !== undefined) {
    tellProgress(
      `--only ${unknown}: expected one or more of ${names.join(', ')}, separated by commas`,
    );
    return false;
  }
  const chosen = Object.entries(targets).filter(([, { measure }]) => only.includes(measure));
  const isCompared = chosen.some(([, target]) => isRatioTarget(target));
  const ofPacemaker = isCompared ? { ...FOR_PACEMAKER, ...comparison.peers } : {};
  const missing = missingPeers({ ...FOR_EVERY_PAIR, ...ofPacemaker });
  if (missing !== undefined) {
    tellProgress(`nothing was compared: ${missing}`);
    return false;
  }
  const rounds: Rounds = { holdfast: [], pacemaker: [] };
  const count = words.number('--rounds') ?? ROUNDS;
  for (let round = 1; round <= count; round += 1) {
    tellProgress(`round ${round} of ${count}; host load ${loadavg()[0]?.toFixed(1) ?? '?'}`);
    // Skip Pacemaker in benchmarks that have only an absolute target.
    const isNeeded: Choice = (name, product) =>
      chosen.some(
        ([, each]) => each.measure === name && (product === 'holdfast' || isRatioTarget(each)),
      );
    const figures = await measureRound(comparison, isNeeded);
    for (const product of PRODUCTS) rounds[product].push(figures[product]);
  }
  return report(chosen, rounds, words);
}

function report(
  chosen: readonly (readonly [string, PairTarget])[],
  rounds: Rounds,
  words: ProgramOptions<keyof typeof COMPARISON_OPTIONS>,
): boolean {
  const verdicts = chosen.map(([figure, target]) => {
    const of = (product: BenchmarkedProduct): number[] =>
      rounds[product].map((each) => each[figure] ?? NaN);
    const verdict = judgePairFigure(target, { ours: of('holdfast'), theirs: of('pacemaker') });
    return { figure, target, verdict };
  });
  print(tableLine(['', 'Holdfast', 'Pacemaker', 'ratio', 'target', 'met']));
  for (const { target, verdict } of verdicts) print(verdictLine(target, verdict));
  const missed = verdicts.filter(({ verdict }) => !verdict.isHeld).length;
  print(
    missed === 0 ? 'All targets were met.' : `${missed} of ${verdicts.length} targets were missed.`,
  );
  const figures = verdicts.map(({ figure, verdict }) => ({ figure, ...verdict }));
  if (words.has('--json')) print(JSON.stringify({ missed, verdicts: figures, rounds }));
  return missed === 0 || !words.has('--check');
}
