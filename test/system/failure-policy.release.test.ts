/** Tests with real daemons that the suggested settings move and retry a service, and that the status shows it. */
import { rmSync, writeFileSync } from 'node:fs';
import { eventually } from '@holdfast/base/test/eventually.js';
import { clusterFor } from '@holdfast/harness/cluster.js';
import t from 'tap';

void t.test('a failing service is moved, retried and tolerated', async (t) => {
  const cluster = clusterFor(t);
  await cluster.start();
  const node = cluster.node('hatwo');
  const healthy = `${node.root}/healthy`;
  const shows = (command: string, pattern: RegExp): Promise<void> =>
    eventually(`crm ${command} shows ${String(pattern)}`, async () => {
      const { out } = await node.crm(command);
      return pattern.test(out) || out;
    });
  const configuration = `property stonith-enabled=false
primitive app ocf:holdfast:dummy params fail_monitor_on=haone op monitor interval=10s
location l app 500: haone
primitive web ocf:holdfast:service params command="sleep infinity" monitor_command="test -e ${healthy}" op start timeout=2s op monitor failure-threshold=1000 interval=1s
commit
`;
  t.match(await node.crm('configure', configuration), { code: 0 });
  await shows(
    'status',
    /(?=.*meta app set migration-threshold 3)(?=.*meta web set failure-retry 5m)/s,
  );
  await node.crm('configure rsc_defaults migration-threshold=3 failure-retry=15s');
  await shows('status', /app\s[^\n]*Started hatwo.*next attempt to start web on \w+ in \d+s/s);
  await shows('explain failover', /app moved from haone to hatwo.*failed \d+ times/s);
  await shows('explain web', /next attempt to start web/);
  writeFileSync(healthy, '');
  await shows('status', /web\s.*Started/);
  rmSync(healthy);
  await shows('status', /web\s[^\n]*Started.*is tolerated \(failure-threshold=1000\)/s);
  t.match(
    await node.crm(
      'configure primitive x ocf:holdfast:dummy op monitor interval=5s failure-threshold=0',
    ),
    { code: 1, err: /failure-threshold.*expected an integer from 1/ },
  );
  await node.crm('--wait resource stop web');
});
