/** Runs all steps of the demonstration, as `npm start -- --json` does. */
import t from 'tap';
import { checkReport, RELEASED_STEPS, runDemo } from './run-demo.js';

void t.test('all safety invariants hold', { timeout: 600_000 }, (t) => {
  checkReport(t, runDemo('--json'), [...RELEASED_STEPS, '11 outdated copy', '12 power evidence']);
  t.end();
});
