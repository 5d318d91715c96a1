/** Parses the command line of `npm run sim:ring`. */
import { ok, type Result } from '@holdfast/base';
import { parseProgramOptions } from '@holdfast/base/options';
import { RING_SIMULATOR_BUGS } from './planted-ring-bugs.ts';
import {
  SIMULATION_BATCH_ARGUMENTS,
  type SimulationBatchOptions,
  simulationBatchOptions,
} from '../batch-options.ts';

export type RingSimulatorOptions = SimulationBatchOptions & {
  readonly nodes: number | undefined;
  readonly plant: string | undefined;
};

const NODES_MAX = 64;

export const RING_SIMULATOR_USAGE = `npm run sim:ring -- [--seed N | --seeds COUNT [--from N]] [--nodes 2..${NODES_MAX}]
                    [--plant NAME] [--workers N] [--story] [--json]

  --seed N       run one seed; --seeds COUNT runs COUNT seeds, starting at 1 or at --from N
  --nodes N      use N nodes in every ring (default: random, from 2 to 9)
  --plant NAME   inject a bug that violates one rule, to test the checks:
                 ${Object.keys(RING_SIMULATOR_BUGS).join(', ')}
  --workers N    use N threads (default: 2)
  --story        print the full log (with --seed)
  --json         print a JSON object as the last line`;

export function readRingSimulatorOptions(
  argv: readonly string[],
): Result<RingSimulatorOptions, string> {
  const read = parseProgramOptions(argv, {
    ...SIMULATION_BATCH_ARGUMENTS,
    '--nodes': { from: 2, to: NODES_MAX },
    '--plant': { oneOf: Object.keys(RING_SIMULATOR_BUGS) },
  });
  if (!read.ok) return read;
  const words = read.value;
  return ok({
    ...simulationBatchOptions(words, 200),
    nodes: words.number('--nodes'),
    plant: words.text('--plant'),
  });
}
