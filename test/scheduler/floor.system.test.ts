/** Tests that the scheduler still matches the cases of Pacemaker's suite that it has matched before. */
import { PACEMAKER_CASES } from '@holdfast/base/test/scheduler-cases.js';
import t from 'tap';
import { readFloor, regressions } from './floor.ts';
import { scoreCase } from './score.ts';

void t.test('no case falls below the floor', { skip: PACEMAKER_CASES.skip }, (t) => {
  const directory = PACEMAKER_CASES.directory();
  const scores = PACEMAKER_CASES.caseNames().map((name) => scoreCase(directory, name));
  t.ok(scores.length > 500, `${scores.length} cases`);
  t.same(regressions(readFloor(), scores), []);
  t.end();
});
