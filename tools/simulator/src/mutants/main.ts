/** Entry point of `npm run sim:mutants`, which measures how many deliberate bugs the simulator finds. */
import { readFileSync, writeFileSync } from 'node:fs';
import { performance } from 'node:perf_hooks';
import { fail, ok, type Result } from '@holdfast/base';
import { parseProgramOptions } from '@holdfast/base/options';
import type { Level } from '@holdfast/world';
import { type Outcome, runBatch } from '../batch.ts';
import { NUMBER_RANGE } from '../batch-options.ts';
import { formatSeconds, printLine, runCommand } from '../command.ts';
import { type Finding, searchJointly } from './joint-search.ts';
import { loadMutations, mutatedSources, type Mutation } from './mutation.ts';
import { type EditSwitch, installEditSwitch } from './switch.ts';

/** The number of seeds for each injected bug. Both levels need about the same CPU time for theirs. */
const SEEDS: Readonly<Record<Level, number>> = { packets: 200, memberships: 400 };
/** Every reverted fix and planted bug must be found, so the search for those continues this many times longer. */
const SEPARATE_FACTOR = 5;
/** The share of the bugs that must be found. The reverted fixes and the planted bugs must all be found. */
const BUGS_FOUND_MIN = 0.9;
const SEPARATE_AREAS = ['reverted-fixes', 'planted'];
const SEEDS_FILE = new URL('../../finding-seeds.json', import.meta.url);

const USAGE = `npm run sim:mutants -- [NAME | AREA]... [OPTION...]

Applies each mutation in tools/simulator/mutations to the compiled code, and runs seeds until a check fails.

  NAME, AREA     run only these mutations, or those of the file AREA.json
  --list         print the mutations instead of running them
  --packets      simulate packets (${SEEDS.packets} seeds) instead of memberships (${SEEDS.memberships} seeds)
  --seeds COUNT  give up on a mutation after COUNT seeds; by default, reverted fixes and planted bugs
                 get ${SEPARATE_FACTOR} times as many seeds as the injected bugs
  --from N       start at seed N (default: 1)
  --record       store the seeds that find the mutations; later runs try those first, unless
                 --packets, --seeds or --from is given
  --json         print a JSON object as the last line
  --workers N    use N threads for a mutation that edits code outside functions (default: 2)

The exit code is 1 if fewer than ${100 * BUGS_FOUND_MIN}% of the bugs are found, or if a reverted fix or a planted bug is missed.`;

type Options = {
  readonly mutations: readonly Mutation[];
  readonly level: Level;
  readonly firstSeed: number;
  /** The number of seeds for every mutation, or undefined for the defaults. */
  readonly seedCount: number | undefined;
  readonly workers: number;
  readonly usesRecord: boolean;
  readonly isRecording: boolean;
  readonly isList: boolean;
  readonly isJson: boolean;
  readonly isHelp: boolean;
};

type Trial = {
  readonly name: string;
  readonly area: string;
  /** The seed that found the bug and the check that failed, or null if the bug was missed. */
  readonly found: Finding | null;
  /** The time since the previous result. */
  readonly realMs: number;
};

function readOptions(argv: readonly string[]): Result<Options, string> {
  const flags = {
    '--list': 'flag',
    '--packets': 'flag',
    '--record': 'flag',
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
  if (has('--record') && has('--packets'))
    return fail('--record and --packets cannot be combined; omit one of them');
  const level = has('--packets') ? 'packets' : 'memberships';
  return ok({
    mutations: all.filter(
      (each) => operands.length === 0 || operands.some((word) => isNamedBy(word, each)),
    ),
    level,
    firstSeed: number('--from') ?? 1,
    seedCount: number('--seeds'),
    workers: number('--workers') ?? 2,
    usesRecord: !(['--packets', '--seeds', '--from'] as const).some(has),
    isRecording: has('--record'),
    ...{ isList: has('--list'), isJson: has('--json'), isHelp: has('--help') },
  });
}

/** Runs seeds on new threads until one fails with the mutation, and passes without it. */
async function searchInThreads(
  mutation: Mutation,
  seeds: readonly number[],
  options: Options,
  isClean: (seed: number) => boolean,
): Promise<Finding | null> {
  const outcomes: Outcome[] = [];
  const { name, exercise } = mutation;
  const jobs = seeds.map((seed) => ({ seed, level: options.level, exercise }));
  await runBatch(jobs, options.workers, { mutation: name }, (outcome) => outcomes.push(outcome));
  const last = outcomes.at(-1);
  if (last?.violation === undefined) return null;
  const { seed } = last.scenario;
  if (isClean(seed)) return { seed, checker: last.violation.checker };
  const done = new Set(outcomes.map(({ scenario }) => scenario.seed));
  return searchInThreads(
    mutation,
    seeds.filter((each) => !done.has(each)),
    options,
    isClean,
  );
}

function recordedSeeds(): Map<string, number> {
  return new Map(
    Object.entries(JSON.parse(readFileSync(SEEDS_FILE, 'utf8')) as Record<string, number>),
  );
}

function recordSeed(name: string, seed: number): void {
  const entries = [...recordedSeeds().set(name, seed)].sort(([a], [b]) => (a < b ? -1 : 1));
  writeFileSync(SEEDS_FILE, `${JSON.stringify(Object.fromEntries(entries), undefined, 2)}\n`);
}

function seedsFor({ area }: Mutation, { level, firstSeed, seedCount }: Options): readonly number[] {
  const length = seedCount ?? SEEDS[level] * (SEPARATE_AREAS.includes(area) ? SEPARATE_FACTOR : 1);
  return Array.from({ length }, (_, index) => firstSeed + index);
}

/** Returns a function that prints a result and adds it to `trials`. */
function reporter(
  trials: Trial[],
  options: Options,
): (mutation: Mutation, found: Finding | null) => void {
  const { mutations } = options;
  const width = Math.max(...mutations.map(({ name }) => name.length));
  let began = performance.now();
  return (mutation, found) => {
    const { name, area } = mutation;
    const realMs = Math.round(performance.now() - began);
    began += realMs;
    trials.push({ name, area, found, realMs });
    if (found !== null && options.isRecording) recordSeed(name, found.seed);
    const result =
      found === null
        ? `MISSED by ${seedsFor(mutation, options).length} seeds`
        : `seed ${found.seed}: ${found.checker}`;
    printLine(
      `[${trials.length}/${mutations.length}] ${name.padEnd(width)}  ${result} (${formatSeconds(realMs)})`,
    );
  };
}

async function runTrials(options: Options): Promise<readonly Trial[]> {
  const { mutations } = options;
  const code = await installEditSwitch(mutations.flatMap(({ edits }) => edits));
  const trials: Trial[] = [];
  const onResult = reporter(trials, options);
  for (const exercise of new Set(mutations.map((each) => each.exercise)))
    await searchExercise(exercise, options, code, onResult);
  return trials;
}

async function searchExercise(
  exercise: string | undefined,
  options: Options,
  code: EditSwitch,
  onResult: ReturnType<typeof reporter>,
): Promise<void> {
  const { level } = options;
  const mutations = options.mutations.filter((each) => each.exercise === exercise);
  const { runJob } = await import('../outcome.ts');
  const run = (seed: number, group: readonly Mutation[]): string | undefined => {
    code.apply(group.flatMap(({ edits }) => edits));
    const checker = runJob({ seed, level, exercise }, {}).violation?.checker;
    if (checker !== undefined && group.length === 0)
      printLine(`seed ${seed} also fails without a mutation, and is skipped`);
    return checker;
  };
  const recorded = options.usesRecord ? recordedSeeds() : new Map<string, number>();
  searchJointly(
    mutations.filter(({ edits }) => code.canApply(edits)),
    {
      ...{ run, recorded, onResult },
      areCompatible: (group) => code.canApply(group.flatMap(({ edits }) => edits)),
      seedsFor: (mutation) => seedsFor(mutation, options),
    },
  );
  const isClean = (seed: number): boolean => run(seed, []) === undefined;
  for (const mutation of mutations.filter(({ edits }) => !code.canApply(edits))) {
    const seeds = [recorded.get(mutation.name) ?? [], seedsFor(mutation, options)].flat();
    onResult(mutation, await searchInThreads(mutation, seeds, options, isClean));
  }
}

/** Prints one line for each group of mutations. Returns true if enough of each group were found. */
function summarize(trials: readonly Trial[]): boolean {
  const groupOf = ({ area }: Trial): string => (SEPARATE_AREAS.includes(area) ? area : 'bugs');
  const results = [...new Set(trials.map(groupOf))].map((group) => {
    const own = trials.filter((trial) => groupOf(trial) === group);
    const found = own.filter((trial) => trial.found !== null).length;
    printLine(`${group}: ${found} of ${own.length} found`);
    return found >= own.length * (group === 'bugs' ? BUGS_FOUND_MIN : 1);
  });
  return results.every((isEnough) => isEnough);
}

async function run(options: Options): Promise<boolean> {
  if (options.isList) {
    for (const { name, change } of options.mutations) printLine(`${name}: ${change}`);
    return true;
  }
  // This throws if a mutation no longer matches the compiled code.
  for (const mutation of options.mutations) mutatedSources(mutation);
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
