/** Tests cluster-wide commands after a join, and restoring a cluster from its backup on two wiped hosts. */
import { hostsFor, missingSystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';
import {
  addLoginScript,
  clusterKey,
  giveIdentity,
  hostKeyOption,
  modeOf,
  succeeds,
} from './setup-support.ts';

const AUTHORIZED = '.ssh/authorized_keys';
const DEFAULTS = '/etc/default/holdfast';
const AGENT = '/usr/lib/ocf/resource.d/shop/till';
const AGENT_TEXT = `#!/bin/sh
case $1 in
  meta-data) echo '<resource-agent name="till"><parameters><parameter name="pin"><content type="string"/></parameter></parameters><actions><action name="start" timeout="20s"/><action name="stop" timeout="20s"/></actions></resource-agent>' ;;
  start) printf %s "$OCF_RESKEY_pin" >"$HA_RSCTMP/till" ;;
  stop) rm -f "$HA_RSCTMP/till" ;;
  monitor) [ -e "$HA_RSCTMP/till" ] || exit 7 ;;
esac
`;

const SSH_PORT = 2222;
const MOVE_SSH_PORT = `echo Port ${SSH_PORT} >/etc/ssh/sshd_config.d/port.conf; systemctl restart ssh`;
const options = { skip: missingSystemdHosts() };

void t.test('a pair is administered from either node, and restored', options, async (t) => {
  const hosts = await hostsFor(t, { count: 3 });
  const { one, two, three } = hosts;
  const nodes = [one, two];
  for (const host of nodes) {
    await addLoginScript(host);
    await host.write(AGENT, AGENT_TEXT, 0o755);
    await host.must(MOVE_SSH_PORT);
  }
  await giveIdentity(two, one);
  await one.must(`cat >>${AUTHORIZED}`, 'ssh-rsa AAAA without a final newline');
  succeeds(t, await one.crm('cluster init --fence manual'));
  const joining = `cluster join haone:${SSH_PORT} --identity id ${await hostKeyOption(one)}`;
  t.match(await two.crm(joining), { code: 0, out: /authorized each other's SSH keys/ });

  await t.test('cluster-wide commands work without a prompt on both nodes', async (t) => {
    for (const host of nodes) {
      t.match(await host.crm('cluster run true'), { code: 0, err: '' });
      succeeds(t, await host.crm('corosync diff'));
      t.notMatch((await host.crm('cluster health')).out, /could not|host key|Welcome/);
    }
    t.match(
      await one.read(AUTHORIZED),
      /^.*\nssh-rsa AAAA without a final newline\nrestrict ssh-ed25519 \S+ holdfast-node:hatwo\n$/,
    );
  });

  succeeds(t, await one.crm('configure primitive till ocf:shop:till params pin=1'));
  succeeds(t, await one.crm('resource secret till set pin 4711'));
  const packagedDefaults = await one.read(DEFAULTS);
  await two.write(DEFAULTS, '# only on hatwo\n');
  await two.must('chmod 750 /usr/lib/ocf');
  await one.must('ln -s missing /etc/holdfast/dangling');
  const [plain, encrypted] = ['/srv/share/plain.tar.gz', '/srv/share/encrypted'];
  const passphrase = '--passphrase-file -';

  await t.test('a backup is private, and never overwrites a file', async (t) => {
    t.match(await one.crm(`cluster backup ${plain}`), { code: 0, out: /haone and hatwo/ });
    t.equal(await modeOf(one, plain), 0o600);
    t.match(await two.crm(`cluster backup ${plain}`), { code: 1, err: /already exists/ });
    succeeds(t, await two.crm(`cluster backup ${encrypted} ${passphrase}`, 'tea\r\n'));
    const running = await one.crm(`cluster restore ${plain} --node haone --force`);
    t.match(running, { code: 107, err: /holdfastd is running/ });
  });

  const key = await clusterKey(one);
  for (const host of nodes) succeeds(t, await host.crm('--force cluster stop'));

  await t.test('an unusable archive or an occupied host changes nothing', async (t) => {
    await three.must(`head -c -9 ${plain} >truncated; echo 'totem {}' >text`);
    const rows = [
      ['truncated --node haone', /damaged or truncated/],
      ['text --node haone', /not created by crm cluster backup/],
      [`${encrypted} --node haone`, /passphrase is required/],
      [`${encrypted} --node haone ${passphrase}`, /passphrase is wrong/],
      [`${plain} --node hafive`, /no node hafive; its nodes are haone, hatwo/],
    ] as const;
    for (const [words, err] of rows)
      t.match(await three.crm(`cluster restore ${words}`, 'coffee\n'), { code: 1, err });
    const dry = await three.crm(`cluster restore ${plain} --node haone --dry-run`);
    t.match(dry, { code: 0, out: /new +\S+authkey\n/ });
    t.notOk(await three.exists('/etc/holdfast'));
    const occupied = await one.crm(`cluster restore ${plain} --node haone`);
    t.match(occupied, { code: 107, err: /already has different files: .*var\/lib\/holdfast/ });
  });

  await t.test('both nodes are restored on wiped hosts', async (t) => {
    for (const host of nodes) await host.wipe();
    succeeds(t, await one.crm(`cluster restore ${plain} --node haone --no-start`));
    succeeds(t, await one.crm(`cluster restore ${plain} --node haone`));
    succeeds(t, await two.crm(`cluster restore ${encrypted} --node hatwo ${passphrase}`, 'tea'));
    t.match(
      await one.until('crm status', /Online: \[ haone hatwo \]/),
      /Resource management is DISABLED/,
    );
    t.equal(await clusterKey(two), key);
    t.equal(await modeOf(two, '/etc/holdfast/authkey'), 0o400);
    t.equal(await two.read(DEFAULTS), '# only on hatwo\n');
    t.equal(await one.read(DEFAULTS), packagedDefaults);
    t.equal(await modeOf(two, '/usr/lib/ocf'), 0o750, 'a parent keeps its mode');

    await two.must(MOVE_SSH_PORT);
    await giveIdentity(one, two);
    const login = `--identity id ${await hostKeyOption(two)}`;
    t.match(await one.crm(`cluster trust hatwo:${SSH_PORT} ${login}`), {
      code: 0,
      out: /hatwo: login without a prompt works/,
    });
    succeeds(t, await two.crm('maintenance off'));
    const [, node = ''] =
      /till.*Started (\w+)$/m.exec(await one.until('crm status', /till.*Started \w+$/m)) ?? [];
    t.equal(await hosts.host(node).read('/run/resource-agents/till'), '4711');
  });

  await t.test('a node that is restored next to a survivor adopts its configuration', async (t) => {
    succeeds(t, await one.crm('configure primitive later ocf:holdfast:dummy'));
    succeeds(t, await two.crm('--force cluster stop'));
    succeeds(t, await two.crm(`cluster restore ${plain} --node hatwo --force`));
    t.notMatch(await one.until('crm status', /Online: \[ haone hatwo \]/), /DISABLED/);
    t.match((await two.crm('configure show later')).out, /primitive later/);
  });

  await t.test('revoking a node removes only its line from authorized_keys', async (t) => {
    await one.must(`echo ssh-rsa AAAA anna >>${AUTHORIZED}`);
    succeeds(t, await one.crm('cluster admit', '{"kind":"ssh-revoke","node":"hatwo"}'));
    t.equal(await one.read(AUTHORIZED), 'ssh-rsa AAAA anna\n');
    t.match(await two.crm('cluster run true'), { code: 1, err: /could not log in/ });
  });

  await t.test('an incomplete backup does not replace a complete one', async (t) => {
    const before = await two.must(`cksum ${plain}`);
    await one.must('systemctl stop holdfast');
    const partial = await two.crm(`cluster backup ${plain} --force`);
    t.match(partial, {
      code: 1,
      out: /plain\.tar\.gz\.partial/,
      err: /files of haone are not included/,
    });
    t.equal(await two.must(`cksum ${plain}`), before);
  });
});
