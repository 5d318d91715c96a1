/** Entry point of `npm run fuzz -- shell`. Feeds corrupted lines and files to every parser in the shell. */
import { FUZZED_KINDS, fuzzShellInputs } from '@holdfast/crm/test/fuzz/run.js';
import { COUNT, runTool, SEED } from '@holdfast/harness/command.js';

const USAGE = `npm run fuzz -- shell [--count N] [--seed S]

  --count N  the total number of inputs (default: 100,000), of these kinds: ${FUZZED_KINDS.join(', ')}
  --seed S   the seed for the random input (default: 1)

Each input must be either accepted, or rejected without any change and with an error that names the line.
`;
const SHOWN_MAX = 20;

await runTool(USAGE, { '--count': COUNT, '--seed': SEED }, async (words) => {
  const count = words.number('--count') ?? 100_000;
  const seed = words.number('--seed') ?? 1;
  const done = await fuzzShellInputs(count, seed, (kind, tried) => {
    process.stderr.write(`${kind}: ${tried}\n`);
  });
  for (const { kind, tried, strange } of done) {
    process.stdout.write(`${kind.padEnd(20)} ${tried} tried, ${strange.length} strange\n`);
    for (const what of strange.slice(0, SHOWN_MAX)) process.stdout.write(`  ${what}\n`);
  }
  return done.every(({ strange }) => strange.length === 0);
});
