/** Tests that a service is not stopped for a move while another host uses its address. */
import { missingSystemdHosts, pairFor } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';

const ADDRESS = '10.78.0.100';
const STARTS = 'journalctl -u holdfast | grep -c "shop start on"';

void t.test(
  'a move waits until the other host has given up the address',
  { skip: missingSystemdHosts() },
  async (t) => {
    const { one, two, client } = await pairFor(t);
    await one.must(
      'crm --wait configure',
      `primitive ip ocf:holdfast:address params ip=${ADDRESS} announce_interval=1s op monitor interval=1s
    primitive shop ocf:holdfast:dummy op monitor interval=10s
    group site ip shop
    location home site 100: haone
    commit\n`,
    );
    await one.until('crm_resource --locate --resource shop', /haone/);
    const starts = await one.must(STARTS);
    await client.must(`ip address add ${ADDRESS}/32 dev br0`);
    await two.until('crm status', /Failover: NOT ready: .*is in use by/);
    await two.until('cibadmin --query --scope status', /#hold-ip/);

    t.match(await two.crm('resource move site hatwo'), {
      code: 0,
      err: /site cannot move to hatwo now/,
    });
    await two.must('crm_resource --wait');
    t.match(await two.must('crm explain site'), 'another host uses the address of ip');
    t.match(await one.must('crm_resource --locate --resource shop'), 'running on: haone');
    t.equal(await one.must(STARTS), starts, 'nothing was restarted');

    const restart = await two.run(`script -qec 'crm resource restart site' /dev/null`, 'n\n');
    t.match(restart, { code: 107, out: /this will stop ip, which cannot start again/ });

    await client.must(`ip address delete ${ADDRESS}/32 dev br0`);
    await two.until('crm_resource --locate --resource shop', /hatwo/);
    t.notMatch(await two.must('crm status'), /Failed/);
  },
);
