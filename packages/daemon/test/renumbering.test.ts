/** Tests that the daemon does not start with partly renumbered files. */
import assert from 'node:assert/strict';
import { parseHoldfastdOptions } from '#src/cli/options.js';
import { configureDaemonInTime } from '#src/config/local-address.js';
import { pathsUnder } from '#src/config/paths.js';
import { StartReport } from '#src/process/start-report.js';
import t from 'tap';

void t.test('an unfinished renumbering prevents the start and names its command', async (t) => {
  const root = t.testdir({ var: { lib: { holdfast: { renumbering: '10.0.0.1=10.0.0.7\n5\n' } } } });
  const paths = pathsUnder(root, undefined);
  const parsed = parseHoldfastdOptions(['--root', root]);
  assert(parsed.ok && parsed.value.kind === 'run');
  t.match(await configureDaemonInTime(paths, parsed.value.options, new StartReport(paths.socket)), {
    fault: { code: 78, sentences: [/crm cluster renumber 10.0.0.1=10.0.0.7$/] },
  });
});
