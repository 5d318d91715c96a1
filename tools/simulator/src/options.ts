/** Parses the command line of `npm run sim`. */
import { fail, nearestWord, ok, type Result } from '@holdfast/base';
import { parseProgramOptions } from '@holdfast/base/options';
import {
  NUMBER_RANGE,
  SIMULATION_BATCH_ARGUMENTS,
  type SimulationBatchOptions,
  simulationBatchOptions,
} from './batch-options.ts';
import type { ScenarioChoice } from './draw/scenario.ts';
import { loadMutations } from './mutants/mutation.ts';

export type SimulatorOptions = SimulationBatchOptions & {
  readonly choice: Omit<ScenarioChoice, 'seed'>;
  /** The scenario files to run instead of seeds. */
  readonly files: readonly string[];
  readonly mutation: string | undefined;
  readonly isKeepGoing: boolean;
  readonly isShrinking: boolean;
  /** The file to which the scenario is written. */
  readonly save: string | undefined;
};

export const SIMULATOR_USAGE = `npm run sim -- [--seed N | --seeds COUNT [--from N] | FILE...] [OPTION...]

  --seed N       run one seed; --seeds COUNT runs COUNT seeds, starting at 1 or at --from N
  FILE           replay a scenario file
  --fast         draw memberships and deliveries directly instead of simulating packets
  --nodes N      use N nodes in every cluster, from 2 to 5 (default: random)
  --ticks M      inject faults for M virtual seconds (default: random)
  --cuts C       simulate only C link cuts in two-node clusters, with devices of varying speed
  --plant NAME   inject a bug; npm run sim:mutants -- --list prints the names
  --story        print the full history of a single run
  --save FILE    write the scenario of a single run, or the minimal scenario of a failure
  --no-shrink    do not reduce a failing seed to a minimal scenario
  --keep-going   report every failing seed, not only the first
  --json         print a JSON object as the last line
  --workers N    use N threads (default: 2)`;

const ARGUMENTS = {
  ...SIMULATION_BATCH_ARGUMENTS,
  '--fast': 'flag',
  '--nodes': { from: 2, to: 5 },
  '--ticks': { ...NUMBER_RANGE, to: 3600 },
  '--cuts': { ...NUMBER_RANGE, to: 100 },
  '--plant': 'text',
  '--save': 'text',
  '--no-shrink': 'flag',
  '--keep-going': 'flag',
} as const;

/** Returns an error message if there is no mutation with this name. */
export function unknownMutation(name: string): string | undefined {
  const names = loadMutations().map((each) => each.name);
  if (names.includes(name)) return undefined;
  const nearest = nearestWord(name, names);
  return `${name}: expected one of the names that npm run sim:mutants -- --list prints${nearest === undefined ? '' : `; did you mean ${nearest}?`}`;
}

export function readOptions(argv: readonly string[]): Result<SimulatorOptions, string> {
  const read = parseProgramOptions(argv, ARGUMENTS, { hasOperands: true });
  if (!read.ok) return read;
  const words = read.value;
  const mutation = words.text('--plant');
  const problem = mutation === undefined ? undefined : unknownMutation(mutation);
  if (problem !== undefined) return fail(`--plant ${problem}`);
  const level = words.has('--fast') ? 'memberships' : 'packets';
  return ok({
    ...simulationBatchOptions(words, 20),
    choice: {
      level,
      nodeCount: words.number('--nodes'),
      ticks: words.number('--ticks'),
      cuts: words.number('--cuts'),
    },
    files: words.operands,
    mutation,
    isKeepGoing: words.has('--keep-going'),
    isShrinking: !words.has('--no-shrink') && words.operands.length === 0,
    save: words.text('--save'),
  });
}
