/** Runs all steps of the demonstration, as `npm start -- --json` does. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { checkReport, directory, RELEASED_STEPS, runDemo } from './run-demo.js';

void t.test('all safety invariants hold', { timeout: 600_000 }, (t) => {
  checkReport(t, runDemo('--json'), [...RELEASED_STEPS, '13 switch reboot']);
  for (const file of ['demo.log', 'timeline.html'])
    t.match(readFileSync(join(directory, file), 'utf8'), 'every receipt is on both disks, once');
  t.end();
});
