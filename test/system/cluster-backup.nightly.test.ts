/** Tests cluster-wide commands after a join, and restoring a cluster from its backup on two wiped hosts. */
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { freshHosts, succeeds } from '@holdfast/harness/fresh-hosts.js';
import t from 'tap';

const ROOTS = ['one', 'two'] as const;
const AGENT = 'usr/lib/ocf/resource.d/shop/till';
const AGENT_TEXT = `#!/bin/sh
case $1 in
  meta-data) echo '<resource-agent name="till"><parameters><parameter name="pin"><content type="string"/></parameter></parameters><actions><action name="start" timeout="20s"/><action name="stop" timeout="20s"/></actions></resource-agent>' ;;
  start) printf %s "$OCF_RESKEY_pin" >"$HA_RSCTMP/till" ;;
  stop) rm -f "$HA_RSCTMP/till" ;;
  monitor) [ -e "$HA_RSCTMP/till" ] || exit 7 ;;
esac
`;

void t.test('a joined pair is administered from either node, backed up and restored', async (t) => {
  const { folder, crm, serveSsh, identity, hostKey } = freshHosts(t);
  const at = (...path: string[]): string => join(folder, ...path);
  const write = (path: string, text: string | Buffer, mode = 0o600): void => {
    mkdirSync(dirname(at(path)), { recursive: true });
    writeFileSync(at(path), text, { mode });
  };
  const read = (path: string): string => readFileSync(at(path), 'latin1');
  const untilStatus = (pattern: RegExp): Promise<string> =>
    eventuallyValue(
      `the status matches ${String(pattern)}`,
      async () => (await crm('one', 'status')).out,
      (text) => pattern.test(text),
    );
  const { port } = await serveSsh('one', { address: '127.86.1.1', port: 0 });
  const second = await serveSsh('two', { address: '127.86.1.2', port: 0 });
  write('one/root/.ssh/authorized_keys', 'ssh-rsa AAAA without a final newline');
  for (const root of ROOTS) write(`${root}/${AGENT}`, AGENT_TEXT, 0o755);
  succeeds(t, await crm('one', 'cluster init --node haone --address 127.86.1.1 --fence manual'));
  const login = `--identity ${identity} --host-key ${hostKey}`;
  const joining = `cluster join 127.86.1.1:${port} ${login} --node hatwo --address 127.86.1.2`;
  t.match(await crm('two', joining), { code: 0, out: /authorized each other's SSH keys/ });

  await t.test('cluster-wide commands work without a prompt on both nodes', async (t) => {
    for (const root of ROOTS) {
      t.match(await crm(root, 'cluster run true'), { code: 0, err: '' });
      succeeds(t, await crm(root, 'corosync diff'));
      t.notMatch((await crm(root, 'cluster health')).out, /could not|host key|Welcome/);
    }
    t.match(
      read('one/root/.ssh/authorized_keys'),
      /^ssh-rsa AAAA without a final newline\nrestrict ssh-ed25519 \S+ holdfast-node:hatwo\n$/,
    );
  });

  succeeds(t, await crm('one', 'configure primitive till ocf:shop:till params pin=1'));
  succeeds(t, await crm('one', 'resource secret till set pin 4711'));
  write('two/etc/default/holdfast', '# only on hatwo\n');
  chmodSync(at('two/usr/lib/ocf'), 0o750);
  symlinkSync('missing', at('one/etc/holdfast/dangling'));
  const [plain, encrypted] = [at('plain.tar.gz'), at('encrypted')];
  const passphrase = '--passphrase-file -';

  await t.test('a backup is private, and never overwrites a file', async (t) => {
    t.match(await crm('one', `cluster backup ${plain}`), { code: 0, out: /haone and hatwo/ });
    t.equal(statSync(plain).mode & 0o777, 0o600);
    t.match(await crm('two', `cluster backup ${plain}`), { code: 1, err: /already exists/ });
    succeeds(t, await crm('two', `cluster backup ${encrypted} ${passphrase}`, 'tea\r\n'));
    const running = await crm('one', `cluster restore ${plain} --node haone --force`);
    t.match(running, { code: 107, err: /holdfastd is running/ });
  });

  const key = read('one/etc/holdfast/authkey');
  for (const root of ROOTS) succeeds(t, await crm(root, '--force cluster stop'));

  await t.test('an unusable archive or an occupied host changes nothing', async (t) => {
    write('truncated', readFileSync(plain).subarray(0, -9));
    write('text', 'totem {}');
    const rows = [
      [`${at('truncated')} --node haone`, /damaged or truncated/],
      [`${at('text')} --node haone`, /not created by crm cluster backup/],
      [`${encrypted} --node haone`, /passphrase is required/],
      [`${encrypted} --node haone ${passphrase}`, /passphrase is wrong/],
      [`${plain} --node hafive`, /no node hafive; its nodes are haone, hatwo/],
    ] as const;
    for (const [words, err] of rows)
      t.match(await crm('three', `cluster restore ${words}`, 'coffee\n'), { code: 1, err });
    const dry = await crm('three', `cluster restore ${plain} --node haone --dry-run`);
    t.match(dry, { code: 0, out: /new +\S+authkey\n/ });
    t.notOk(existsSync(at('three/etc')));
    const occupied = await crm('one', `cluster restore ${plain} --node haone`);
    t.match(occupied, { code: 107, err: /already has different files: .*var\/lib\/holdfast/ });
  });

  await t.test('both nodes are restored on wiped hosts', async (t) => {
    for (const root of ROOTS)
      for (const path of ['etc/holdfast', 'etc/default', 'var', 'usr', 'run', 'root'])
        rmSync(at(root, path), { recursive: true, force: true });
    succeeds(t, await crm('one', `cluster restore ${plain} --node haone --no-start`));
    succeeds(t, await crm('one', `cluster restore ${plain} --node haone`));
    succeeds(t, await crm('two', `cluster restore ${encrypted} --node hatwo ${passphrase}`, 'tea'));
    t.match(await untilStatus(/Online: \[ haone hatwo \]/), /Resource management is DISABLED/);
    t.equal(read('two/etc/holdfast/authkey'), key);
    t.equal(statSync(at('two/etc/holdfast/authkey')).mode & 0o777, 0o400);
    t.equal(read('two/etc/default/holdfast'), '# only on hatwo\n');
    t.notOk(existsSync(at('one/etc/default/holdfast')));
    t.equal(statSync(at('two/usr/lib/ocf')).mode & 0o777, 0o750, 'a parent keeps its mode');

    t.match(await crm('one', `cluster trust hatwo:${second.port} ${login}`), {
      code: 0,
      out: /hatwo: login without a prompt works/,
    });
    succeeds(t, await crm('two', 'maintenance off'));
    const [, node] = /till.*Started (\w+)$/m.exec(await untilStatus(/till.*Started \w+$/m)) ?? [];
    t.equal(read(`${node === 'haone' ? 'one' : 'two'}/run/resource-agents/till`), '4711');
  });

  await t.test('a node that is restored next to a survivor adopts its configuration', async (t) => {
    succeeds(t, await crm('one', 'configure primitive later ocf:holdfast:dummy'));
    succeeds(t, await crm('two', '--force cluster stop'));
    succeeds(t, await crm('two', `cluster restore ${plain} --node hatwo --force`));
    t.notMatch(await untilStatus(/Online: \[ haone hatwo \]/), /DISABLED/);
    t.match((await crm('two', 'configure show later')).out, /primitive later/);
  });

  await t.test('revoking a node removes only its line from authorized_keys', async (t) => {
    const file = 'one/root/.ssh/authorized_keys';
    write(file, `${read(file)}ssh-rsa AAAA anna\n`);
    succeeds(t, await crm('one', 'cluster admit', '{"kind":"ssh-revoke","node":"hatwo"}'));
    t.equal(read(file), 'ssh-rsa AAAA anna\n');
    t.match(await crm('two', 'cluster run true'), { code: 1, err: /could not log in/ });
  });

  await t.test('an incomplete backup does not replace a complete one', async (t) => {
    const before = readFileSync(plain);
    const partial = await crm('two', `cluster backup ${plain} --force`);
    t.match(partial, {
      code: 1,
      out: /plain\.tar\.gz\.partial/,
      err: /files of haone are not included/,
    });
    t.ok(readFileSync(plain).equals(before));
  });
});
