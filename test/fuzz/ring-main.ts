/** Entry point of `npm run fuzz -- ring`. Feeds malformed datagrams to every layer that parses ring traffic. */
import { COUNT, runTool, SEED } from '@holdfast/harness/command.js';
import { fuzzAll } from './ring.ts';

const USAGE = `npm run fuzz -- ring [--datagrams N] [--seed S]

  --datagrams N  the number of datagrams for each decoder (default: 1,000,000)
  --seed S       the seed for the random input (default: 1)
`;

await runTool(USAGE, { '--datagrams': COUNT, '--seed': SEED }, (words) => {
  const count = words.number('--datagrams') ?? 1_000_000;
  const seed = words.number('--seed') ?? 1;
  for (const { reader, datagrams, taken, grownBytes } of fuzzAll(count, seed)) {
    const grown = `${(grownBytes / 1e6).toFixed(1)} MB more heap at the end`;
    process.stdout.write(
      `${reader.padEnd(14)} ${datagrams} read, ${taken} taken for good, ${grown}\n`,
    );
  }
  return true;
});
