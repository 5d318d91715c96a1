/** Checks the rules for resuming in a pair without an arbitrator. The release test covers the other designs. */
import t from 'tap';
import { PLAIN } from './support/resume-pair.ts';
import { searchForHarm } from './support/resume-search.ts';

void t.test('no sequence of faults and commands does harm with resume-policy=safe', (t) => {
  const { states, ...found } = searchForHarm(PLAIN);
  t.same(found, { harm: null, story: [] }, `${states} states`);
  t.end();
});
