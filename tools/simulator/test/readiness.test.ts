import t from 'tap';
import { tallyReadiness } from '#src/readiness/tally.js';

const KILLS_MAX = 40;

void t.test('a cluster that forecasts "ready" recovers from the loss of a node', (t) => {
  const seen = { ready: 0, notReady: 0 };
  // The sample grows until it has both verdicts, because any new kind of scenario changes what a seed draws.
  for (let seed = 1, kills = 0; seen.ready * seen.notReady === 0 && kills < KILLS_MAX; kills += 1) {
    const tally = tallyReadiness(seed, 1);
    t.same([...tally.wrongSeeds, ...tally.crashedSeeds], [], `seed ${tally.lastSeed}`);
    seen.ready += tally.ready;
    seen.notReady += tally.notReady;
    seed = tally.lastSeed + 1;
  }
  t.ok(seen.ready > 0 && seen.notReady > 0, 'the sample has both verdicts');
  t.end();
});
