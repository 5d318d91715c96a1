import t from 'tap';
import { softdogObstacles } from '#src/commands/cluster/migration/sbd-file.js';

void t.test("softdog in SBD's file is an obstacle to the migration", (t) => {
  const watchdog = {
    watchdog0: { identity: 'Software Watchdog\n' },
    watchdog1: { identity: 'iTCO_wdt\n' },
  };
  const root = t.testdir({ dev: { watchdog: '', watchdog1: '' }, sys: { class: { watchdog } } });
  const obstacles = (text: string) =>
    softdogObstacles(root, { path: 'sbd', content: Buffer.from(text) });
  t.match(obstacles(''), [/hung kernel.*--watchdog/]);
  t.same(obstacles('SBD_WATCHDOG_DEV=/dev/watchdog1\n'), []);
  t.same(obstacles('SBD_WATCHDOG_DEV=/dev/watchdog2\n'), [], 'the start check reports that');
  t.end();
});
