/**
 * Entry point of `npm run score -- scheduler`. Prints a table of the recorded cases by group, followed by `passed N of
 * M`.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import type { ProgramOptions } from '@holdfast/base/options';
import { COUNT, runTool } from '@holdfast/harness/command.js';
import { fallen, raised, runScorer, type Tally } from './floor.ts';
import { ABSENT, FLOOR, hasCases } from './places.ts';

const USAGE = `npm run score -- scheduler [--least N] [--raise]

  --least N  require at least N cases to pass
  --raise    record the current results as the new minimum

The exit code is 1 if the results are below the minimum in test/scheduler/floor.json.
`;
const KINDS = { '--least': COUNT, '--raise': 'flag' } as const;

async function score(words: ProgramOptions<keyof typeof KINDS>): Promise<boolean> {
  if (!hasCases()) {
    process.stdout.write(`${ABSENT}\n`);
    return true;
  }
  const floor = JSON.parse(readFileSync(FLOOR, 'utf8')) as Tally;
  const { tally, total, printed, deliberate } = await runScorer();
  process.stdout.write(printed);
  if (deliberate.length > 0) {
    const all = `${total['passed'] ?? 0} of ${total['cases'] ?? 0}`;
    process.stdout.write(
      `${all} with those that differ on purpose, by a stop that waits for a migration: ${deliberate.join(', ')}\n`,
    );
  }
  const lower = fallen(floor, tally);
  for (const sentence of lower) process.stderr.write(`below the floor: ${sentence}\n`);
  if (words.has('--raise'))
    writeFileSync(FLOOR, `${JSON.stringify(raised(floor, tally), undefined, 2)}\n`);
  return lower.length === 0 && (total['passed'] ?? 0) >= (words.number('--least') ?? 0);
}

await runTool(USAGE, KINDS, score);
