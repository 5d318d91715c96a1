/** Follows a pair with nginx and Unbound from `--fence none` to an ordinary cluster. */
import { hostsFor, missingSystemdHosts, untilPairOnline } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';
import { rolesOf, untilServedBy } from './support.ts';

const ADDRESSES = ['10.78.0.100', '10.79.0.100'];
const IPV6 = 'fd00:79::100';
const UPDATE = 'crm setup service --name nginx --update --yes';
const addressOptions = (...list: readonly string[]): string =>
  list.map((each) => `--address ${each}`).join(' ');

const skip = missingSystemdHosts(['nginx', 'unbound'], 'trixie');

void t.test('hot standbys on a pair without fencing', { skip }, async (t) => {
  const hosts = await hostsFor(t, { suite: 'trixie', hasClientNetwork: true });
  const { one, two, client } = hosts;
  await client.must('ip address add fd00:79::fe/64 dev br1 nodad');
  await hosts.each(async (host) => {
    await host.install('nginx', 'unbound');
    await host.write('/var/www/html/index.html', host.name);
    await host.must(`rm /etc/unbound/unbound.conf.d/root-auto-trust-anchor-file.conf
      ip address add fd00:79::${host.outlet}/64 dev eth1 nodad`);
    await host.write(
      '/etc/unbound/unbound.conf.d/pair.conf',
      'server:\n interface-automatic: yes\n access-control: 10.0.0.0/8 allow\n local-data: "shop.example. A 192.0.2.7"\n',
    );
  });
  await two.authorizeOn(one);
  await one.must(`crm cluster init --fence none
    crm corosync set totem.token 8000
    crm corosync reload`);
  await two.must('crm cluster join haone');

  await t.test('everything else is refused, and the cluster is healthy', async (t) => {
    const xml = '<primitive id="a" class="ocf" provider="holdfast" type="dummy"/>';
    for (const command of [
      'crm configure primitive a ocf:holdfast:dummy',
      `cibadmin --create --scope resources --xml-text '${xml}'`,
      'crm setup service --address 10.78.0.100 --service nginx.service --yes',
    ])
      t.match((await one.run(command)).err, /crm cluster init fence/, command);
    t.match(await one.must('crm cluster health'), /^No problems found/);
  });

  await t.test('three addresses on two networks move together', async (t) => {
    await one.must(`crm setup service --hot-standby ${addressOptions(...ADDRESSES, IPV6)} --yes \
      --service nginx.service --check http://10.78.0.100/`);
    const { active, standby } = await rolesOf(hosts, 'nginx');
    await untilServedBy(hosts, active.name, ...ADDRESSES, `[${IPV6}]`);
    await one.must(`crm --wait resource move nginx ${standby.name} --until-done`);
    await untilServedBy(hosts, standby.name, ...ADDRESSES, `[${IPV6}]`);
    t.match(
      await one.must('crm cluster rehearse --yes'),
      /passed: moved nginx-addresses off \w+ and back\./,
    );
    t.match(await one.must('crm status'), 'about 1s after a power loss, 1s after a hang');
    t.notMatch(await one.must('crm analyze || true'), /UNSAFE/);
    await one.must('echo "# new" >>/etc/nginx/nginx.conf');
    t.match(
      await one.must('crm resource sync-files nginx --yes'),
      'systemctl reload nginx.service',
    );
  });

  await t.test('a resolver answers at its address on either node', async (t) => {
    await one.must(`crm setup service --hot-standby --address 10.78.0.53 --yes \
      --service unbound.service --check dns://10.78.0.53/shop.example`);
    const query = `const r = new dns.Resolver(); r.setServers(["10.78.0.53"]); r.resolve4("shop.example", console.log)`;
    for (const { name } of [one, two]) {
      await one.must(`crm --wait resource move unbound ${name} --until-done`);
      await client.until(`${process.execPath} -e '${query}'`, /192\.0\.2\.7/);
    }
    await one.until(`cibadmin -Q | grep -c '#hot-unbound-clone.*passing'`, /^2$/m);
    const frozenAtMs = Date.now();
    await two.must('systemctl kill -s STOP unbound');
    await client.until(
      `${process.execPath} -e '${query.replace('Resolver()', 'Resolver({ timeout: 100, tries: 1 })')}'`,
      /192\.0\.2\.7/,
    );
    t.comment(`the frozen resolver was replaced after ${Date.now() - frozenAtMs} ms`);
    t.match(
      await two.must('ps -o stat= -C unbound'),
      /^T/,
      'the address has moved before any restart',
    );
    await two.must('systemctl kill -s CONT unbound');
    await one.must('crm setup remove unbound --yes');
  });

  await t.test('after a split, one node keeps the addresses', async (t) => {
    await hosts.partition(['haone', 'hatwo']);
    await hosts.each((host) => host.until('crm_mon -1', /OFFLINE/));
    await hosts.each((host) =>
      host.until('crm_mon -1', new RegExp(`nginx-address-3\\s.*Started ${host.name}`)),
    );
    await hosts.partition();
    await untilPairOnline(hosts);
    await one.until('crm cluster health');
    const { active, standby } = await rolesOf(hosts, 'nginx');
    await standby.until('! ip address | grep -q "\\.0\\.100/"');
    await untilServedBy(hosts, active.name, ...ADDRESSES, `[${IPV6}]`);
    t.notMatch(await one.must('crm status'), /Failed|Warnings|What Is Wrong/);
    await one.must(`${UPDATE} ${addressOptions(...ADDRESSES)}`);
  });

  await t.test('a lone node serves after a reboot', async () => {
    await two.powerOff();
    await one.reboot();
    await untilServedBy(hosts, 'haone', ...ADDRESSES);
    await two.powerOn();
    await rolesOf(hosts, 'nginx');
    await untilServedBy(hosts, 'haone', ...ADDRESSES);
  });

  await t.test('with fence devices, the service can be converted and back', async (t) => {
    t.match((await one.run(`${UPDATE} --no-hot-standby`)).err, /crm cluster init fence/);
    for (const host of [one, two]) await host.must(`crm cluster init fence ${host.pduOptions}`);
    t.match(await one.must('crm quorum status'), /WaitForAll/);
    t.notMatch(await one.must('crm configure show'), /conflict_check|hot-standby-only/);
    const pid = (): Promise<string> => one.must('systemctl show -p MainPID nginx');
    const before = await pid();
    await one.must(`${UPDATE} --no-hot-standby`);
    t.equal((await two.run('systemctl is-active nginx')).out, 'inactive\n');
    await one.must(`${UPDATE} --hot-standby --hot-standby-limit 2s`);
    await two.until('systemctl is-active nginx');
    t.equal(await pid(), before, 'the active instance was not restarted');
    await one.must('crm --wait node standby haone');
    await untilServedBy(hosts, 'hatwo', ...ADDRESSES);
    t.same(await hosts.fencings(), []);
  });
});
