/** Entry point of `npm run accept -- setup-rebuild`, which loses and rebuilds a pair on real DRBD. */
import { bootHosts, formPair } from '@holdfast/harness/systemd-hosts.js';
import { loseAndRebuild, openShop, PACKAGES, rebuildWithOneCopy } from './rebuild.ts';
import { runKernelRows } from './rows.ts';

await runKernelRows({
  name: 'setup-rebuild',
  packages: PACKAGES,
  boot: () =>
    bootHosts({ hasOwnKernel: true, diskMiB: 64 }, async (hosts) => {
      await formPair(hosts);
      await openShop(hosts);
    }),
  rows: [
    {
      name: 'a lost pair is rebuilt on blank machines, serves its old orders, and passes a rehearsal',
      act: (hosts) => loseAndRebuild(hosts),
    },
    { name: 'a rebuild keeps and uses the data that one node still has', act: rebuildWithOneCopy },
  ],
});
