/** `npm run accept -- estimates`: compares the estimates after a rehearsal with real failovers. */
import { COUNT, runTool } from '@holdfast/harness/command.js';
import { type SystemdHosts, withHosts } from '@holdfast/harness/systemd-hosts.js';
import {
  failOver,
  installShop,
  provePair,
  readinessOn,
  untilShopAtHome,
} from '../system/hosts/readiness/shop.ts';

const USAGE = `npm run accept -- estimates [--rounds N]

Rehearses a failover on two hosts with systemd, and then measures a power loss and a hang as a
client sees them. Needs root, and a machine on which nothing else runs.

  --rounds N  the number of measurements of each failure (default: 1)

The exit code is 1 if an estimate is wrong by more than both 25% and 1 s.
`;

const FIELDS = { powerOff: 'powerLossMs', hang: 'totalMs' } as const;

async function isEstimateRight(
  hosts: SystemdHosts,
  failure: keyof typeof FIELDS,
): Promise<boolean> {
  await provePair(hosts);
  const { nodes } = await readinessOn(hosts.two);
  const estimate = nodes.find(({ node }) => node === 'haone')?.estimate;
  const estimatedMs = estimate?.[FIELDS[failure]] ?? NaN;
  const measuredMs = (await failOver(hosts, failure, 90)) ?? NaN;
  const isRight = Math.abs(estimatedMs - measuredMs) <= Math.max(1000, measuredMs / 4);
  process.stdout.write(
    `${isRight ? 'ok' : 'FAILED'}: ${failure}: estimated ${estimatedMs} ms (starts: ${estimate?.startMs ?? NaN} ms), measured ${measuredMs} ms\n`,
  );
  await hosts.one.powerOn();
  await untilShopAtHome(hosts);
  return isRight;
}

await runTool(USAGE, { '--rounds': COUNT }, async (options) => {
  const results: boolean[] = [];
  await withHosts({ hasClientNetwork: true }, async (hosts) => {
    await installShop(hosts);
    for (let round = 0; round < (options.number('--rounds') ?? 1); round += 1)
      for (const failure of ['powerOff', 'hang'] as const)
        results.push(await isEstimateRight(hosts, failure));
  });
  return results.every(Boolean);
});
