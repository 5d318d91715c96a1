/** Entry point of `npm run fuzz -- accepted`. */
import { COUNT, runTool, SEED } from '@holdfast/harness/command.js';
import { runAcceptedCase } from './accepted.ts';

const USAGE = `npm run fuzz -- accepted [--count N] [--seed S]

  --count N  the number of cases (default: 20,000)
  --seed S   the seed of the first case; each further case uses the next number (default: 1)

In each case, a simulated pair runs random resources, constraints, attributes, tickets and agent results.
No daemon may stop. To repeat a failed case, pass its seed and --count 1.
`;

await runTool(USAGE, { '--count': COUNT, '--seed': SEED }, (words) => {
  const count = words.number('--count') ?? 20_000;
  const first = words.number('--seed') ?? 1;
  const tally = { objects: 0, requests: 0, operations: 0 };
  let failed = 0;
  for (let done = 1; done <= count; done += 1) {
    const error = runAcceptedCase(first + done - 1, tally);
    if (error !== undefined) {
      failed += 1;
      process.stdout.write(`${error}\n`);
    }
    if (done % 1000 === 0 || done === count)
      process.stdout.write(
        `${done} cases, ${failed} failed; ${tally.objects} objects and ${tally.requests} requests accepted, ${tally.operations} operations run\n`,
      );
  }
  return Promise.resolve(failed === 0);
});
