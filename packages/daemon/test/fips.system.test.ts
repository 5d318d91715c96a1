import { join } from 'node:path';
import { programPath } from '@holdfast/base/test/programs.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import t from 'tap';

void t.test('the daemon refuses to start if Node.js enforces FIPS mode', async (t) => {
  const root = t.testdir({ 'fips.cjs': 'require("node:crypto").setFips(true);' });
  const daemon = [process.execPath, '--require', join(root, 'fips.cjs'), programPath('holdfastd')];
  for (const options of [[], ['--check']])
    t.match(await runProgram([...daemon, '--root', root, ...options], {}), {
      code: 78,
      err: /^holdfastd: FIPS mode is enabled .* does not support it/,
    });
});
