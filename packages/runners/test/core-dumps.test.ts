/** Tests the limit on core dumps. */
import { readdirSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { openCoresDirectory } from '#src/ocf/state-directory.js';
import { removeOldCoreDumps } from '#src/output/core-dumps.js';

void t.test('the three newest dumps and all other files are kept', async (t) => {
  const root = t.testdir();
  const directory = openCoresDirectory(root);
  for (const [time, name] of ['core.db', 'core.9', 'core.1', 'core.2', 'core.3'].entries()) {
    writeFileSync(join(directory, name), '');
    utimesSync(join(directory, name), time, time);
  }
  await removeOldCoreDumps(root);
  t.same(readdirSync(directory), ['core.1', 'core.2', 'core.3', 'core.db']);
});
