/** Runs all steps of the demonstration, as `npm start -- --all` does. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { checkReport, directory, runDemo } from './run-demo.js';

/** The names that release 0.4.0 reports. */
const RELEASED_STEPS = [
  ...['1 cold start', '2 configure', '3 graceful', '4 pulled plug', '5 cut link', '6 frozen node'],
  ...['7 broken fencing', '8 dead BMC', '9 dead PDU', '10 one login'],
  ...['11 outdated copy', '12 power evidence', '13 switch reboot'],
];

void t.test('all safety invariants hold', { timeout: 1_200_000 }, (t) => {
  const run = runDemo('--all', '--json');
  checkReport(t, run, RELEASED_STEPS);
  const summary = run.stdout.slice(
    run.stdout.indexOf(' ✔ cold start'),
    run.stdout.lastIndexOf('\n{'),
  );
  t.ok(summary.split('\n').length < 24, 'the summary fits on one screen');
  t.match(summary, /the PDUs reported the power loss/);
  t.match(summary, /Next, try:\n {2}npm start -- --keep/);
  for (const file of ['demo.log', 'timeline.html'])
    t.match(readFileSync(join(directory, file), 'utf8'), 'every receipt is on both disks, once');
  t.end();
});
