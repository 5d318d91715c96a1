import { join } from 'node:path';
import t from 'tap';
import { checkFipsMode } from '#src/cli/fips.js';

void t.test('a kernel in FIPS mode causes a warning if Node.js ignores the mode', async (t) => {
  const directory = t.testdir({ on: '1\n', off: '0\n' });
  t.match(await checkFipsMode(join(directory, 'on')), { value: [/FIPS mode .* does not support/] });
  for (const name of ['off', 'absent'])
    t.same(await checkFipsMode(join(directory, name)), { ok: true, value: [] }, name);
});
