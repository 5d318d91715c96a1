/** Operates services by name on real daemons, and explains a move after a failed check. */
import { rmSync, writeFileSync } from 'node:fs';
import { eventually } from '@holdfast/base/test/eventually.js';
import { clusterFor } from '@holdfast/harness/cluster.js';
import t from 'tap';
import { STATEFUL_AGENT } from './monitoring/web-pair.ts';

void t.test('an application and its database are operated by their names', async (t) => {
  const cluster = clusterFor(t);
  cluster.install('usr/lib/ocf/resource.d/test/stateful', STATEFUL_AGENT);
  await cluster.start();
  const node = cluster.node('hatwo');
  const broken = `${node.root}/broken`;
  const shows = (command: string, pattern: RegExp): Promise<void> =>
    eventually(`crm ${command} shows ${String(pattern)}`, async () => {
      const { out } = await node.crm(command);
      return pattern.test(out) || out;
    });
  const configuration = `property stonith-enabled=false
rsc_defaults resource-stickiness=100 migration-threshold=3 failure-retry=5m
primitive db ocf:test:stateful op monitor interval=2s op monitor interval=1s role=Promoted
clone db-clone db meta promotable=true
primitive shop-service ocf:holdfast:dummy meta service-check="/usr/bin/test ! -e ${broken}" service-check-timeout=2s op monitor interval=1s
group shop shop-service
colocation shop-with-db inf: shop db-clone:Promoted
order shop-after-db Mandatory: db-clone:promote shop:start
commit
`;
  t.match(await node.crm('configure', configuration), { code: 0 });
  await shows('resource status shop', /running on/);
  for (const [command, place] of [
    ['move db haone --until-done', 'haone'],
    ['move shop hatwo --until-done', 'hatwo'],
    ['restart shop', 'hatwo'],
    ['move db --until-done', 'haone'],
  ] as const) {
    t.match(await node.crm(`--wait resource ${command}`), { code: 0 }, command);
    await shows(
      'resource status db shop',
      new RegExp(`${place} Promoted.*shop is running on: ${place}`, 's'),
    );
    await node.crm('--wait resource clear db');
    await node.crm('--wait resource clear shop');
  }
  await shows('explain failover', /no failover has been recorded/);
  writeFileSync(broken, '');
  await shows('resource status db', /hatwo Promoted/);
  rmSync(broken);
  await shows('explain failover', /shop moved from haone to hatwo.*check/s);
  t.comment((await node.crm('explain failover')).out);
});
