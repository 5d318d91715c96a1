/** Entry point of `npm run sim:mutants`, which measures how many deliberate bugs the simulator finds. */
import { performance } from 'node:perf_hooks';
import { fail, ok, type Result } from '@holdfast/base';
import { parseProgramOptions } from '@holdfast/base/options';
import type { Level } from '@holdfast/world';
import { type Outcome, runBatch } from '../batch.ts';
import { NUMBER_RANGE } from '../batch-options.ts';
import { formatSeconds, printLine, runCommand } from '../command.ts';
import { simulate } from '../run/simulate.ts';
import { loadMutations, type Mutation } from './mutation.ts';

/** The number of seeds for each injected bug. Both levels need about the same CPU time for theirs. */
const SEEDS: Readonly<Record<Level, number>> = { packets: 200, memberships: 400 };
/** Every reverted fix and planted bug must be found, so the search for those continues this many times longer. */
const SEPARATE_FACTOR = 5;
/** The share of the bugs that must be found. The reverted fixes and the planted bugs must all be found. */
const BUGS_FOUND_MIN = 0.9;
const SEPARATE_AREAS = ['reverted-fixes', 'planted'];

const USAGE = `npm run sim:mutants -- [NAME | AREA]... [OPTION...]

Applies each mutation in tools/simulator/mutations to the compiled code, and runs seeds until a check fails.

  NAME, AREA     run only these mutations, or those of the file AREA.json
  --list         print the mutations instead of running them
  --packets      simulate packets (${SEEDS.packets} seeds) instead of memberships (${SEEDS.memberships} seeds)
  --seeds COUNT  give up on a mutation after COUNT seeds; by default, reverted fixes and planted bugs
                 get ${SEPARATE_FACTOR} times as many seeds as the injected bugs
  --from N       start at seed N (default: 1)
  --json         print a JSON object as the last line
  --workers N    test N mutations at a time (default: 2)

The exit code is 1 if fewer than ${100 * BUGS_FOUND_MIN}% of the bugs are found, or if a reverted fix or a planted bug is missed.`;

type Options = {
  readonly mutations: readonly Mutation[];
  readonly level: Level;
  readonly firstSeed: number;
  /** The number of seeds for every mutation, or undefined for the defaults. */
  readonly seedCount: number | undefined;
  readonly workers: number;
  readonly isList: boolean;
  readonly isJson: boolean;
  readonly isHelp: boolean;
};

type Trial = {
  readonly name: string;
  readonly area: string;
  /** The seed that found the bug and the check that failed, or null if the bug was missed. */
  readonly found: { readonly seed: number; readonly checker: string } | null;
  readonly realMs: number;
};

function readOptions(argv: readonly string[]): Result<Options, string> {
  const flags = {
    '--list': 'flag',
    '--packets': 'flag',
    '--json': 'flag',
    '--help': 'flag',
  } as const;
  const numbers = {
    '--seeds': { from: 1, to: 1_000_000 },
    '--from': NUMBER_RANGE,
    '--workers': { from: 1, to: 16 },
  };
  const read = parseProgramOptions(argv, { ...flags, ...numbers }, { hasOperands: true });
  if (!read.ok) return read;
  const { operands, has, number } = read.value;
  const all = loadMutations();
  const isNamedBy = (word: string, { name, area }: Mutation): boolean =>
    word === name || word === area;
  const unknown = operands.find((word) => !all.some((each) => isNamedBy(word, each)));
  if (unknown !== undefined)
    return fail(`there is no mutation or area named ${unknown}; --list prints the names`);
  const level = has('--packets') ? 'packets' : 'memberships';
  return ok({
    mutations: all.filter(
      (each) => operands.length === 0 || operands.some((word) => isNamedBy(word, each)),
    ),
    level,
    firstSeed: number('--from') ?? 1,
    seedCount: number('--seeds'),
    workers: number('--workers') ?? 2,
    ...{ isList: has('--list'), isJson: has('--json'), isHelp: has('--help') },
  });
}

/** Runs seeds until one fails because of the mutation. A seed that also fails without the mutation does not count. */
async function search(
  name: string,
  level: Level,
  seeds: readonly number[],
): Promise<Trial['found']> {
  const failures: Outcome[] = [];
  await runBatch(
    seeds.map((seed) => ({ seed, level })),
    1,
    { mutation: name },
    (outcome) => {
      if (outcome.violation !== undefined) failures.push(outcome);
    },
  );
  const [failure] = failures;
  if (failure?.violation === undefined) return null;
  const { scenario, violation } = failure;
  if (simulate(scenario).violation === undefined)
    return { seed: scenario.seed, checker: violation.checker };
  printLine(`seed ${scenario.seed} also fails without a mutation, and is skipped`);
  return search(
    name,
    level,
    seeds.filter((seed) => seed > scenario.seed),
  );
}

function seedsFor({ area }: Mutation, { level, firstSeed, seedCount }: Options): readonly number[] {
  const length = seedCount ?? SEEDS[level] * (SEPARATE_AREAS.includes(area) ? SEPARATE_FACTOR : 1);
  return Array.from({ length }, (_, index) => firstSeed + index);
}

async function runTrials(options: Options): Promise<readonly Trial[]> {
  const { mutations, level, workers } = options;
  const waiting = [...mutations];
  const trials: Trial[] = [];
  const width = Math.max(...mutations.map(({ name }) => name.length));
  const work = async (): Promise<void> => {
    for (let mutation = waiting.shift(); mutation !== undefined; mutation = waiting.shift()) {
      const began = performance.now();
      const seeds = seedsFor(mutation, options);
      const found = await search(mutation.name, level, seeds);
      const realMs = Math.round(performance.now() - began);
      trials.push({ name: mutation.name, area: mutation.area, found, realMs });
      const result =
        found === null ? `MISSED by ${seeds.length} seeds` : `seed ${found.seed}: ${found.checker}`;
      printLine(
        `[${trials.length}/${mutations.length}] ${mutation.name.padEnd(width)}  ${result} (${formatSeconds(realMs)})`,
      );
    }
  };
  await Promise.all(Array.from({ length: workers }, work));
  return trials;
}

/** Prints one line for each group of mutations. Returns true if enough of each group were found. */
function summarize(trials: readonly Trial[]): boolean {
  const groupOf = ({ area }: Trial): string => (SEPARATE_AREAS.includes(area) ? area : 'bugs');
  const results = [...new Set(trials.map(groupOf))].map((group) => {
    const own = trials.filter((trial) => groupOf(trial) === group);
    const found = own.filter((trial) => trial.found !== null).length;
    const minutes = own.reduce((sum, { realMs }) => sum + realMs, 0) / 60_000;
    printLine(
      `${group}: ${found} of ${own.length} found, ${(found / minutes).toFixed(1)} per minute of one thread`,
    );
    return found >= own.length * (group === 'bugs' ? BUGS_FOUND_MIN : 1);
  });
  return results.every((isEnough) => isEnough);
}

async function run(options: Options): Promise<boolean> {
  if (options.isList) {
    for (const { name, change } of options.mutations) printLine(`${name}: ${change}`);
    return true;
  }
  const trials = await runTrials(options);
  const isEnough = summarize(trials);
  if (options.isJson)
    printLine(
      JSON.stringify({
        held: isEnough,
        level: options.level,
        seeds: options.seedCount ?? SEEDS[options.level],
        trials,
      }),
    );
  return isEnough;
}

process.exitCode = await runCommand(readOptions(process.argv.slice(2)), USAGE, run);
