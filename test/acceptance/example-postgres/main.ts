/** `npm run example:postgres`: runs real PostgreSQL on two machines while a client writes continuously. */
import type { ProgramOptions } from '@holdfast/base/options';
import { missing } from '@holdfast/base/test/needs.js';
import { COUNT, runTool } from '@holdfast/harness/command.js';
import { withPostgresPair } from './pair.ts';
import { LEADER_FAULTS, runLeaderRounds } from './rounds.ts';
import { runSplit } from './split.ts';
import { formatRounds, formatSplit, isRoundsResultGood } from './table.ts';

const ROUNDS = 20;
const USAGE = `npm run example:postgres -- [--rounds N] [--json]

PostgreSQL on two machines with synchronous replication and fencing: the leader is killed, cut off and frozen
while a client writes. Then both write during a split without fencing. Needs root and Debian's PostgreSQL.

  --rounds N  the number of faults to inject (default: ${ROUNDS})
  --json      print a JSON object as the last line

The exit code is 1 if an acknowledged commit is lost, two servers accept writes, or the saved data is incomplete.
`;

type Option = '--rounds' | '--json';

await runTool<Option>(USAGE, { '--rounds': COUNT, '--json': 'flag' }, run);

async function run(words: ProgramOptions<Option>): Promise<boolean> {
  const lack = missing({ root: true, packages: ['iproute2', 'postgresql'] });
  if (lack !== false) {
    process.stderr.write(`example:postgres ${lack}\n`);
    return false;
  }
  const tell = (progress: string): void => {
    process.stderr.write(`  ${progress}\n`);
  };
  const count = words.number('--rounds') ?? ROUNDS;
  const faults = Array.from(
    { length: count },
    (_, at) => LEADER_FAULTS[at % LEADER_FAULTS.length] ?? 'killed',
  );
  let isGood = false;
  await withPostgresPair(async (machines) => {
    const rounds = await runLeaderRounds(machines, faults, tell);
    process.stdout.write(formatRounds(rounds));
    const split = await runSplit(machines, tell);
    process.stdout.write(formatSplit(split));
    if (words.has('--json')) process.stdout.write(`${JSON.stringify({ rounds, split })}\n`);
    isGood = isRoundsResultGood(rounds) && split.missing.length === 0;
  });
  return isGood;
}
