/** A short form of `npm run fuzz -- explain` on the project's own recorded clusters, half of them with random changes. */
import t from 'tap';
import { treesIn } from '../fuzz-run.ts';
import { GOLDEN_CASES } from '@holdfast/base/test/scheduler-cases.js';
import { loosen } from '../tree.ts';
import { checkCluster, clusterOf } from './check.ts';
import { Report } from './report.ts';

void t.test('every line of the explanations for 150 resources is true', (t) => {
  const clusters = treesIn(GOLDEN_CASES).map(loosen);
  const report = new Report();
  for (let seed = 1; report.asked < 150; seed += 1) {
    for (const answer of checkCluster(clusterOf(clusters, seed), seed)) report.add(answer);
  }
  t.ok(report.isGood, report.text());
  t.end();
});
