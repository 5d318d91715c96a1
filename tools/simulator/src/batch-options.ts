/** Options shared by both simulators: seeds, number of threads, and output format. */
import type { ProgramOptions } from '@holdfast/base/options';

export type SimulationBatchOptions = {
  readonly from: number;
  readonly count: number;
  readonly workers: number;
  readonly isStory: boolean;
  readonly isJson: boolean;
  readonly isHelp: boolean;
};

export const NUMBER_RANGE = { from: 0, to: 999_999_999 };

export const SIMULATION_BATCH_ARGUMENTS = {
  '--seed': NUMBER_RANGE,
  '--seeds': { from: 1, to: 999_999_999 },
  '--from': NUMBER_RANGE,
  '--workers': { from: 1, to: 16 },
  '--story': 'flag',
  '--json': 'flag',
  '--help': 'flag',
} as const;

/** Reads the batch options. `usualCount` is the default number of seeds. */
export function simulationBatchOptions(
  words: ProgramOptions<keyof typeof SIMULATION_BATCH_ARGUMENTS>,
  usualCount: number,
): SimulationBatchOptions {
  const seed = words.number('--seed');
  return {
    from: seed ?? words.number('--from') ?? 1,
    count: seed === undefined ? (words.number('--seeds') ?? usualCount) : 1,
    workers: words.number('--workers') ?? 2,
    isStory: words.has('--story'),
    isJson: words.has('--json'),
    isHelp: words.has('--help'),
  };
}
