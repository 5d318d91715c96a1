/** Runs `crm cluster shutdown` while the peer, which is also the DC, still has the previous release. */
import { eventually } from '@holdfast/base/test/eventually.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import t from 'tap';
import { builtRelease, missingRelease, RELEASES } from './build-release.ts';
import { ask, startNode } from './pair.ts';
import { crm, journal, replaceDaemon, startRelease, untilIdle } from './release-pair.ts';

for (const release of RELEASES.slice(-1)) {
  const options = { skip: missingRelease(release), timeout: 900_000 };
  void t.test(
    'an older peer stops its resources until the other node returns',
    options,
    async (t) => {
      const pair = await startRelease(t, await builtRelease(release));
      await replaceDaemon(t, pair, 'haone', CHECKOUT);
      await crm(t, pair, CHECKOUT, 'cluster shutdown');
      t.strictSame(journal(pair), ['start db', 'start web', 'stop db', 'stop web']);
      await pair.cluster.node('haone').stop('SIGTERM');
      startNode({ ...pair, checkout: CHECKOUT }, 'haone');
      await eventually('both resources start', () => journal(pair).length === 6 || journal(pair));
      await untilIdle(pair);
      t.match(await crm(t, pair, CHECKOUT, 'status'), /db\s.*Started hatwo/);
      t.match(await crm(t, pair, CHECKOUT, 'cluster status'), /Cluster shutdown: .*, clean/);
      t.strictSame((await ask(pair, 'haone', 'fence.history')).result, { entries: [] });
    },
  );
}
