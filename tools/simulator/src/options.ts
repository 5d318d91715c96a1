/** Parses the command line of `npm run sim`. */
import { ok, type Result } from '@holdfast/base';
import { parseProgramOptions } from '@holdfast/base/options';
import { type PlantedBug, PLANTED_BUGS } from '@holdfast/simulator';
import {
  NUMBER_RANGE,
  SIMULATION_BATCH_ARGUMENTS,
  type SimulationBatchOptions,
  simulationBatchOptions,
} from './batch-options.ts';

export type SimulatorOptions = SimulationBatchOptions & {
  readonly nodeCount: number | undefined;
  readonly ticks: number | undefined;
  readonly plant: PlantedBug | undefined;
  /** If set, each simulation consists only of this many link cuts in a two-node cluster. */
  readonly cuts: number | undefined;
  /** Whether to continue after a seed fails. */
  readonly isKeepGoing: boolean;
};

export const SIMULATOR_USAGE = `npm run sim -- [--seed N | --seeds COUNT [--from N]] [--nodes 2..5] [--ticks M] [--cuts C]
               [--plant NAME] [--json] [--story] [--workers N]

  --seed N       run one seed; --seeds COUNT runs COUNT seeds, starting at 1 or at --from N
  --nodes N      use N nodes in every cluster (default: random)
  --ticks M      inject faults for M virtual seconds (default: random)
  --cuts C       simulate only C link cuts in two-node clusters, with devices of varying speed
  --plant NAME   inject a bug to test the checkers: ${PLANTED_BUGS.join(', ')}
  --json         print a JSON object as the last line
  --story        print the full log (with --seed)
  --keep-going   report every failing seed, not only the first
  --workers N    use N threads (default: 2)`;

export function readOptions(argv: readonly string[]): Result<SimulatorOptions, string> {
  const read = parseProgramOptions(argv, {
    ...SIMULATION_BATCH_ARGUMENTS,
    '--nodes': { from: 2, to: 5 },
    '--ticks': NUMBER_RANGE,
    '--cuts': NUMBER_RANGE,
    '--plant': { oneOf: PLANTED_BUGS },
    '--keep-going': 'flag',
  });
  if (!read.ok) return read;
  const words = read.value;
  return ok({
    ...simulationBatchOptions(words, 20),
    nodeCount: words.number('--nodes'),
    ticks: words.number('--ticks'),
    cuts: words.number('--cuts'),
    plant: PLANTED_BUGS.find((each) => each === words.text('--plant')),
    isKeepGoing: words.has('--keep-going'),
  });
}
