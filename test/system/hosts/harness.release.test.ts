/** Tests the systemd hosts themselves. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { eventually } from '@holdfast/base/test/eventually.js';
import {
  hostsFor,
  missingSystemdHosts,
  pairFor,
  untilPairOnline,
} from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';

const options = { skip: missingSystemdHosts() };

void t.test('a host keeps its disk until it is wiped', options, async (t) => {
  const { one, client } = await hostsFor(t, { count: 1 });
  const connect = `timeout 2 bash -c ': </dev/tcp/${one.address}/22'`;
  t.equal(await one.must('systemctl --failed --no-legend'), '');
  for (const path of ['/etc/kept', '/run/lost']) await one.write(path, 'text');
  await one.cut();
  await one.reboot();
  t.notOk(await one.exists('/run/lost'));
  t.not((await client.run(connect)).code, 0, 'a cut outlasts a reboot');
  await one.mend();
  await client.until(connect);
  await one.shutDown();
  t.match(await one.run('true'), { code: 255, err: 'haone is off' });
  await one.powerOn();
  t.equal(await one.read('/etc/kept'), 'text');
  await one.wipe();
  t.notOk(await one.exists('/etc/kept'));
  t.match(await one.crm('--version'), { code: 0 });
});

void t.test('a host without power loses its link', options, async (t) => {
  const { one, client } = await hostsFor(t, { count: 1 });
  // A bind mount keeps the host's network namespace alive, as an unfinished TCP connection does.
  await client.must(
    'ip netns attach kept $(head -n 1 /sys/fs/cgroup/haone/payload/init.scope/cgroup.procs)',
  );
  await one.powerOff();
  await t.resolves(client.until('! ip link show haone'));
});

void t.test('a host sees its own interfaces, so an address needs a link', options, async (t) => {
  const { one, client } = await hostsFor(t, { count: 1, hasClientNetwork: true });
  const agent = `OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=ip OCF_RESKEY_ip=10.79.0.100 OCF_RESKEY_watch_link=true \\
    OCF_RESKEY_CRM_meta_interval=10000 /usr/lib/holdfast/current/agents/ocf/holdfast/address`;
  t.same((await one.must('ls /sys/class/net')).match(/eth\d|br\d/g), ['eth0', 'eth1']);
  await one.must(`${agent} start; ${agent} monitor`);
  await client.must('ip link set haone-1 down');
  await one.until('cat /sys/class/net/eth1/operstate', /down/);
  t.match(await one.run(`${agent} monitor`), { code: 1, err: /eth1 has no link/ });
});

void t.test('the pair fences a host that is cut off', options, async (t) => {
  const pair = await pairFor(t);
  t.same(await pair.fencings(), []);
  await pair.two.reboot(() => pair.two.cut());
  await pair.two.mend();
  await untilPairOnline(pair);
  t.match(await pair.fencings(), [{ outlet: 2 }]);
});

void t.test('the hosts end when their owner is killed', options, async (t) => {
  const script = `import { withHosts } from '@holdfast/harness/systemd-hosts.js';
    await withHosts({ count: 1 }, ({ one }) => new Promise(() => console.log(one.enter[2])));`;
  const owner = spawn(process.execPath, ['--input-type=module', '--eval', script]);
  const cgroup = String(await once(owner.stdout, 'data')).trim();
  t.ok(existsSync(cgroup));
  owner.kill('SIGKILL');
  await eventually('the cgroup is removed', () => !existsSync(cgroup));
});
