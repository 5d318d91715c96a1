/** Parses the command line of `npm run sim`. */
import { resolve } from 'node:path';
import { errorMessage, fail, nearestWord, ok, type Result } from '@holdfast/base';
import { parseProgramOptions, type ProgramOptions } from '@holdfast/base/options';
import {
  NUMBER_RANGE,
  SIMULATION_BATCH_ARGUMENTS,
  type SimulationBatchOptions,
  simulationBatchOptions,
} from './batch-options.ts';
import type { ScenarioChoice } from './draw/scenario.ts';
import { STYLES } from './draw/styles.ts';
import { EXERCISES } from './exercises/exercises.ts';
import { loadMutations, mutatedSources } from './mutants/mutation.ts';
import { whyNotWritable } from './report/output-files.ts';

export type SimulatorOptions = SimulationBatchOptions & {
  readonly choice: Omit<ScenarioChoice, 'seed'>;
  /** The scenario files to run instead of seeds. */
  readonly files: readonly string[];
  readonly mutation: string | undefined;
  readonly isKeepGoing: boolean;
  readonly isShrinking: boolean;
  /** The file to which the scenario is written. */
  readonly save: string | undefined;
  /** The file to which the HTML timeline is written. */
  readonly html: string | undefined;
  readonly isCovering: boolean;
  readonly budgetMs: number | undefined;
};

export const SIMULATOR_USAGE = `npm run sim -- [--seed N | --seeds COUNT [--from N] | FILE...] [OPTION...]

  --seed N       run one seed; --seeds COUNT runs COUNT seeds, starting at 1 or at --from N
  --minutes M    start no further seed after M minutes; without --seeds, run until then
  FILE           replay a scenario file
  --fast         draw memberships and deliveries directly instead of simulating packets
  --nodes N      use N nodes in every cluster, from 2 to 5 (default: random)
  --ticks M      inject faults for M virtual seconds (default: random)
  --hangs C      simulate only C hangs and cuts of a pair that probes with ARP
  --cuts C       simulate only C link cuts in two-node clusters, with devices of varying speed
  --outages C    simulate only C reboots of a switch that carries the ring and the devices of a pair
  --unattended   simulate only runs in which no operator acts
  --exercise X   simulate only the exercise X, or only the style X, such as swarm or exercises;
                 an unknown name prints the list
  --plant NAME   inject a bug; npm run sim:mutants -- --list prints the names
  --story        print the full history of a single run
  --save FILE    write the scenario of a single run, or the minimal scenario of a failure
  --html FILE    write the timeline of a single run or of a failure as an HTML page
  --coverage     report the effects, log events, steps and branches that no run has reached
  --no-shrink    do not reduce a failing seed to a minimal scenario
  --keep-going   report every failing seed, not only the first
  --json         print a JSON object as the last line
  --workers N    use N threads (default: 2)`;

const SEEDS_MAX = 1_000_000;

const ARGUMENTS = {
  ...SIMULATION_BATCH_ARGUMENTS,
  '--seeds': { from: 1, to: SEEDS_MAX },
  '--minutes': 'text',
  '--fast': 'flag',
  '--nodes': { from: 2, to: 5 },
  '--ticks': { ...NUMBER_RANGE, to: 3600 },
  '--hangs': { from: 1, to: 100 },
  '--cuts': { from: 1, to: 100 },
  '--outages': { from: 1, to: 100 },
  '--unattended': 'flag',
  '--exercise': 'text',
  '--plant': 'text',
  '--save': 'text',
  '--html': 'text',
  '--coverage': 'flag',
  '--no-shrink': 'flag',
  '--keep-going': 'flag',
} as const;

type Words = ProgramOptions<keyof typeof ARGUMENTS>;

/** The options that determine which scenarios are drawn. */
const DRAWING_OPTIONS = [
  '--seed',
  '--seeds',
  '--from',
  '--minutes',
  '--fast',
  '--nodes',
  '--ticks',
  '--hangs',
  '--cuts',
  '--outages',
  '--unattended',
  '--exercise',
] as const;

const EXCLUSIVE_OPTIONS = [
  ['--seed', '--seeds'],
  ['--seed', '--from'],
  ['--seed', '--minutes'],
  ['--cuts', '--ticks'],
  ['--hangs', '--ticks'],
  ['--hangs', '--cuts'],
  ['--hangs', '--outages'],
  ['--hangs', '--nodes'],
  ['--hangs', '--exercise'],
  ['--outages', '--ticks'],
  ['--outages', '--cuts'],
  ['--outages', '--nodes'],
  ['--unattended', '--ticks'],
  ['--unattended', '--cuts'],
  ['--exercise', '--ticks'],
  ['--exercise', '--cuts'],
  ['--exercise', '--outages'],
  ['--exercise', '--unattended'],
] as const;

function unknownMutation(name: string, names: readonly string[]): string {
  const nearest = nearestWord(name, names);
  return `--plant ${name}: expected one of the names that npm run sim:mutants -- --list prints${nearest === undefined ? '' : `; did you mean ${nearest}?`}`;
}

/** With a time limit, returns more seeds than can run, but not so many that preparing them takes up the time. */
function defaultSeedCount(minutes: string | undefined): number {
  return minutes === undefined ? 20 : Math.min(SEEDS_MAX, Math.ceil(Number(minutes) * 20_000));
}

function minutesProblem(text: string | undefined): string | undefined {
  return text === undefined || (/^\d+(\.\d+)?$/.test(text) && Number(text) > 0)
    ? undefined
    : `--minutes ${text}: expected a positive number, such as 30 or 0.5`;
}

function exerciseProblem(name: string | undefined): string | undefined {
  const names = [...Object.keys(STYLES), ...Object.keys(EXERCISES)];
  return name === undefined || names.includes(name)
    ? undefined
    : `--exercise ${name}: expected one of ${names.join(', ')}`;
}

function mutationProblem(name: string | undefined): string | undefined {
  if (name === undefined) return undefined;
  try {
    const mutations = new Map(loadMutations().map((each) => [each.name, each]));
    const mutation = mutations.get(name);
    if (mutation === undefined) return unknownMutation(name, [...mutations.keys()]);
    // This throws if the mutation no longer matches the compiled code.
    mutatedSources(mutation);
    return undefined;
  } catch (cause) {
    return `--plant ${name}: ${errorMessage(cause)}`;
  }
}

/** Returns an error message if one of the options would be ignored because of another. */
function conflict(words: Words): string | undefined {
  const [file] = words.operands;
  const drawing = DRAWING_OPTIONS.find((option) => words.has(option));
  if (file !== undefined && drawing !== undefined)
    return `${drawing} cannot be combined with the scenario file ${file}; omit the option, and edit the file instead`;
  const pair = EXCLUSIVE_OPTIONS.find((options) => options.every((option) => words.has(option)));
  if (pair !== undefined) return `${pair.join(' and ')} cannot be combined; omit one of them`;
  const nodes = words.number('--nodes') ?? 2;
  return words.has('--cuts') && nodes !== 2
    ? `--nodes ${nodes}: --cuts simulates two nodes; omit one of the options`
    : undefined;
}

/** Checks the output files before the batch starts, because a batch may run for hours. */
function outputProblem(words: Words): string | undefined {
  const taken = words.operands.map((file) => resolve(file));
  for (const option of ['--save', '--html'] as const) {
    const file = words.text(option);
    if (file === undefined) continue;
    const problem = taken.includes(resolve(file))
      ? 'this would overwrite a scenario file; specify another path'
      : whyNotWritable(file);
    if (problem !== undefined) return `${option} ${file}: ${problem}`;
    taken.push(resolve(file));
  }
  return undefined;
}

export function readOptions(argv: readonly string[]): Result<SimulatorOptions, string> {
  const read = parseProgramOptions(argv, ARGUMENTS, { hasOperands: true });
  if (!read.ok) return read;
  const words = read.value;
  const mutation = words.text('--plant');
  const minutes = words.text('--minutes');
  const problem =
    conflict(words) ??
    minutesProblem(minutes) ??
    exerciseProblem(words.text('--exercise')) ??
    mutationProblem(mutation) ??
    outputProblem(words);
  if (problem !== undefined) return fail(problem);
  const level = words.has('--fast') ? 'memberships' : 'packets';
  return ok({
    ...simulationBatchOptions(words, defaultSeedCount(minutes)),
    budgetMs: minutes === undefined ? undefined : Number(minutes) * 60_000,
    choice: {
      level,
      nodeCount: words.number('--nodes'),
      ticks: words.number('--ticks'),
      hangs: words.number('--hangs'),
      cuts: words.number('--cuts'),
      outages: words.number('--outages'),
      exercise: words.text('--exercise'),
      isUnattended: words.has('--unattended'),
    },
    files: words.operands,
    mutation,
    isKeepGoing: words.has('--keep-going'),
    isShrinking: !words.has('--no-shrink') && words.operands.length === 0,
    save: words.text('--save'),
    html: words.text('--html'),
    isCovering: words.has('--coverage'),
  });
}
