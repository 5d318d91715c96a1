import t from 'tap';
import { tallyReadiness } from '#src/readiness/tally.js';

void t.test('a cluster that forecasts "ready" recovers from the loss of a node', (t) => {
  const { wrongSeeds, ready, notReady } = tallyReadiness(229, 3);
  t.same(wrongSeeds, []);
  t.ok(ready > 0 && notReady > 0, 'the sample has both verdicts');
  t.end();
});
