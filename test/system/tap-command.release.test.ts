/** Tests `npx tap FILE`, which does not use the project's test runner. */
import { ROOT } from '@holdfast/base/test/needs.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import t from 'tap';

/** These import `#src/` and test support, and start a thread. */
const FILES = [
  'packages/daemon/test/scheduler-worker.slow.test.ts',
  'test/third-party-cases.test.ts',
];

void t.test('tap exits with code 0 if the tests of a file pass', async (t) => {
  // The runner's variables would override .taprc.
  const env = { PATH: process.env['PATH'] ?? '' };
  const command = ['node_modules/.bin/tap', ...FILES];
  t.match(await runProgram(command, { env, cwd: ROOT }), { code: 0, out: /pass: \d+/ });
});
