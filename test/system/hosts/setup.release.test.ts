/** Installs the packages on fresh hosts, and runs `crm cluster init` and `join` as a user would. */
import { hostsFor, missingSystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';
import {
  addLoginScript,
  clusterKey,
  giveIdentity,
  invite,
  JOIN_BY_CODE,
  modeOf,
  succeeds,
} from './setup-support.ts';

const CONF = '/etc/holdfast/corosync.conf';
const options = { skip: missingSystemdHosts() };

void t.test('a single host', options, async (t) => {
  const { one } = await hostsFor(t, { count: 1, isInstalled: false });
  const unitState = async (): Promise<string> =>
    (
      await one.run('echo $(systemctl is-enabled holdfast; systemctl is-active holdfast)')
    ).out.trim();

  await t.test('apt installs the packages, which start nothing', async (t) => {
    await one.install('/srv/holdfast/*.deb');
    t.equal(await unitState(), 'disabled inactive');
    for (const name of ['holdfastd', 'holdfast', 'holdfast-crm'])
      t.match(await one.must(`${name} --help`), /--root/, name);
    const units = '/usr/lib/systemd/system/holdfast*.service';
    t.same(await one.run(`systemd-analyze verify --man=no ${units}`), {
      code: 0,
      out: '',
      err: '',
    });
  });

  await t.test('systemd does not restart the daemon of a fenced node', async (t) => {
    const shown = await one.must('systemctl show -P RestartPreventExitStatus holdfast');
    const codes = shown.split(' ').map(Number);
    for (const code of [100, 101]) t.ok(codes.includes(code), `no restart after exit code ${code}`);
    for (const code of [69, 70, 74])
      t.notOk(codes.includes(code), `restart after transient exit code ${code}`);
  });

  await t.test('without a terminal, all option errors are reported together', async (t) => {
    t.match(await one.crm('cluster init --fence ipmi'), {
      code: 64,
      err: /--fence-address: .*\n.*--fence-user: .*\n.*--password-file: /,
    });
    const wrong = await one.crm('cluster init --fence manual --fence-plug 1');
    t.match(wrong, { code: 64, err: /--fence-plug does not apply to --fence manual/ });
    const foreign = await one.crm('cluster init --fence manual --address 203.0.113.9');
    t.match(foreign, { code: 64, err: /203\.0\.113\.9/ });
    t.notOk(await one.exists('/etc/holdfast'));
  });

  await t.test('init --undo reverts the setup and restores the old files', async (t) => {
    await one.write(CONF, 'of another cluster');
    succeeds(t, await one.crm('cluster init --fence none --force'));
    t.match(await one.read(CONF), /secauth: on/);
    t.equal(await unitState(), 'enabled active');
    succeeds(t, await one.crm('cluster init --undo'));
    t.equal(await one.read(CONF), 'of another cluster');
    t.notOk(await one.exists('/etc/holdfast/authkey'));
    t.match(await one.crm('status'), { code: 102 });
    t.match(await unitState(), /^disabled /);
  });
});

void t.test('a pair', options, async (t) => {
  const { one, two } = await hostsFor(t);

  await t.test('init creates a cluster, and can be repeated', async (t) => {
    const init = 'cluster init --fence manual';
    t.match(await one.crm(init), { code: 0, out: `crm cluster join ${one.address}` });
    t.match((await one.crm('configure show')).out, /cluster-time-zone=/);
    t.equal(await modeOf(one, '/etc/holdfast/authkey'), 0o400);
    const key = await clusterKey(one);
    t.match(await one.crm(init), { code: 0, err: /haone is already in cluster ha-[0-9a-f]{8}/ });
    t.equal(await clusterKey(one), key, 'the key is unchanged');
  });

  await t.test('a host joins over SSH while a service keeps running', async (t) => {
    succeeds(
      t,
      await one.crm('configure primitive shop ocf:holdfast:dummy op monitor interval=10s'),
    );
    await addLoginScript(one);
    await giveIdentity(two, one);
    const unknown = await two.crm('cluster join haone --identity id');
    t.match(unknown, { code: 1, err: /--host-key/ });
    const shown = /SHA256:[\w+/]{43}/.exec(unknown.err)?.[0] ?? '';
    const join = `cluster join haone --identity id --host-key ${shown}`;

    await two.write(CONF, 'of another cluster');
    t.match(await two.crm(join), { code: 1, err: /files from another cluster: .*corosync\.conf/ });
    const joined = await two.crm(`${join} --force`);
    t.match(joined, { code: 0, out: /hatwo has joined the cluster: haone and hatwo/ }, joined.err);
    const key = await clusterKey(one);
    t.equal(await clusterKey(two), key);
    const commands = await one.read('/run/ssh-commands');
    t.match(commands, 'admit');
    t.notMatch(commands, key.slice(0, 20));

    const explained = await two.crm('explain shop');
    t.match(explained.out, /^shop runs on haone$/m);
    t.notMatch(explained.out, /shop_stop/, 'the service was never stopped');
    t.match(await two.crm('cluster init --undo'), { code: 107, err: /in a cluster with haone/ });
    t.match(await two.crm('--force cluster restart'), {
      code: 0,
      err: /holdfastd is running on hatwo/,
    });
  });

  await t.test('a new host with another address replaces a lost one, by invitation', async (t) => {
    succeeds(t, await two.crm('--force cluster stop'));
    await two.wipe();
    await two.must('hostname spare; ip address add 10.78.0.4/24 dev eth0');
    const replace = `${JOIN_BY_CODE} --replace hatwo --address 10.78.0.4`;
    const replaced = await two.crm(replace, await invite(one));
    t.match(replaced, { code: 0, out: /haone and hatwo/ }, replaced.err);
  });
});
