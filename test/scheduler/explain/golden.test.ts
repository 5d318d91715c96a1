/** `npm run check:explain` in small: the project's own recorded clusters, every second one changed. */
import t from 'tap';
import { treesIn } from '../fuzz-run.ts';
import { COLLECTIONS } from '../places.ts';
import { loosen } from '../tree.ts';
import { checkCluster, clusterOf } from './check.ts';
import { Report } from './report.ts';

void t.test('every line about 150 resources is true', (t) => {
  const clusters = treesIn(COLLECTIONS[0].folder).map(loosen);
  const report = new Report();
  for (let seed = 1; report.asked < 150; seed += 1) {
    for (const answer of checkCluster(clusterOf(clusters, seed), seed)) report.add(answer);
  }
  t.ok(report.isGood, report.text());
  t.end();
});
