/** Tests cluster setup in two empty root directories with `crm cluster init` and `join`, as a user would run them. */
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { freshHosts, succeeds } from '@holdfast/harness/fresh-hosts.js';

void t.test(
  'without a terminal there are no prompts, and all option errors are reported together',
  async (t) => {
    const { folder, crm } = freshHosts(t);
    const missing = await crm('one', 'cluster init --fence ipmi');
    t.match(missing, {
      code: 64,
      err: /--fence-address: .*\n.*--fence-user: .*\n.*--password-file: /,
    });
    const wrong = await crm('one', 'cluster init --fence manual --fence-plug 1');
    t.match(wrong, { code: 64, err: /--fence-plug does not apply to --fence manual/ });
    const foreign = await crm('one', 'cluster init --fence manual --address 203.0.113.9');
    t.match(foreign, { code: 64, err: /203\.0\.113\.9/ });
    t.notOk(existsSync(join(folder, 'one/etc')));
  },
);

void t.test(
  'init and join create a cluster, and a service keeps running during the join',
  async (t) => {
    const { folder, crm, serveSsh, identity } = freshHosts(t);
    const init = 'cluster init --node haone --address 127.81.1.1 --fence manual';
    t.match(await crm('one', init), { code: 0, out: /crm cluster join 127\.81\.1\.1/ });
    t.match((await crm('one', 'configure show')).out, /cluster-time-zone=/);
    const key = join(folder, 'one/etc/holdfast/authkey');
    t.equal(statSync(key).mode & 0o777, 0o400);
    const secret = readFileSync(key);
    t.match(await crm('one', init), {
      code: 0,
      err: /haone is already in cluster ha-[0-9a-f]{8}/,
    });
    t.ok(readFileSync(key).equals(secret), 'the key is unchanged');
    const service = 'configure primitive shop ocf:holdfast:dummy op monitor interval=10s';
    succeeds(t, await crm('one', service));

    const host = await serveSsh('one');
    const way = `cluster join 127.0.0.1:${host.port} --identity ${identity}`;
    const unknown = await crm('two', way);
    const shown = /SHA256:[\w+/]{43}/.exec(unknown.err)?.[0] ?? '';
    t.match(unknown, { code: 1, err: /--host-key/ });

    // Existing files are not overwritten.
    mkdirSync(join(folder, 'two/etc/holdfast'), { recursive: true });
    writeFileSync(join(folder, 'two/etc/holdfast/corosync.conf'), 'of another cluster');
    const join2 = `${way} --host-key ${shown} --node hatwo --address 127.81.1.2`;
    t.match(await crm('two', join2), {
      code: 1,
      err: /files from another cluster: .*corosync\.conf/,
    });
    const joined = await crm('two', `${join2} --force`);
    t.match(joined, { code: 0, out: /hatwo has joined the cluster: haone and hatwo/ });
    t.ok(readFileSync(join(folder, 'two/etc/holdfast/authkey')).equals(secret));
    t.notMatch(host.commands.join('\n'), secret.toString('base64').slice(0, 20));

    const explained = await crm('two', 'explain shop');
    t.match(explained.out, /^shop runs on haone$/m);
    t.notMatch(explained.out, /shop_stop/, 'the service was never stopped');
    t.match(await crm('two', 'cluster init --undo'), { code: 107, err: /in a cluster with haone/ });
    t.match(await crm('two', '--force cluster restart'), {
      code: 0,
      err: /holdfastd is running on hatwo/,
    });
  },
);

void t.test('init --undo reverts the setup and restores the old files', async (t) => {
  const { folder, crm } = freshHosts(t);
  const conf = join(folder, 'one/etc/holdfast/corosync.conf');
  mkdirSync(join(folder, 'one/etc/holdfast'), { recursive: true });
  writeFileSync(conf, 'of another cluster');
  const init = 'cluster init --node haone --address 127.82.1.1 --fence none --force';
  succeeds(t, await crm('one', init));
  t.match(readFileSync(conf, 'utf8'), /secauth: on/);
  succeeds(t, await crm('one', 'cluster init --undo'));
  t.equal(readFileSync(conf, 'utf8'), 'of another cluster');
  t.notOk(existsSync(join(folder, 'one/etc/holdfast/authkey')));
  t.match(await crm('one', 'status'), { code: 102 });
});

void t.test('hosts can join without ssh, using one invitation code from each member', async (t) => {
  const { folder, crm, invite } = freshHosts(t);
  succeeds(t, await crm('one', 'cluster init --node haone --address 127.83.1.1 --fence manual'));
  const join2 = 'cluster join --code - --node hatwo --address 127.83.1.2';
  const code = await invite('one');
  const wrong = await crm('two', join2, `${code.slice(0, -1)}${code.endsWith('0') ? '1' : '0'}\n`);
  t.match(wrong, { code: 1, err: /invalid join code/ });
  t.match(await crm('two', join2, `${code}\n`), { code: 0, out: /haone and hatwo/ });

  const third = 'cluster join --code - --node hathree --address 127.83.1.3';
  const first = await invite('one');
  const refused = await crm('three', third, `${first}\n`);
  t.match(refused, {
    code: 1,
    err: /hatwo, which also needs the new corosync\.conf: also run crm cluster inv/,
  });
  t.notOk(existsSync(join(folder, 'three/etc')), 'nothing was written');
  const joined = await crm('three', third, `${first}\n${await invite('two')}\n`);
  t.match(joined, { code: 0, out: /haone and hatwo and hathree/ });
  t.match(await crm('two', 'cluster status'), { out: /Members: +haone hatwo hathree/ });
  succeeds(t, await crm('three', '--force cluster stop'));
});

void t.test('a new host replaces a lost one', async (t) => {
  const { crm, invite } = freshHosts(t);
  succeeds(t, await crm('one', 'cluster init --node haone --address 127.84.1.1 --fence manual'));
  const join2 = 'cluster join --code - --node hatwo --address 127.84.1.2';
  succeeds(t, await crm('two', join2, `${await invite('one')}\n`));
  succeeds(t, await crm('two', '--force cluster stop'));
  const replace = 'cluster join --code - --replace hatwo --address 127.84.1.4';
  const replaced = await crm('three', replace, `${await invite('one')}\n`);
  t.match(replaced, { code: 0, out: /haone and hatwo/ });
});

void t.test('an interrupted replacement resumes with the same address', async (t) => {
  const { folder, crm, killCrm, invite } = freshHosts(t);
  succeeds(t, await crm('one', 'cluster init --node haone --address 127.87.1.1 --fence manual'));
  const join2 = 'cluster join --code - --node hatwo --address 127.87.1.2';
  succeeds(t, await crm('two', join2, `${await invite('one')}\n`));
  succeeds(t, await crm('two', '--force cluster stop'));
  const replace = 'cluster join --code - --replace hatwo --address 127.87.1.2';
  const record = join(folder, 'three/var/lib/holdfast/bootstrap.json');
  const isStarted = (): boolean =>
    existsSync(record) && readFileSync(record, 'utf8').includes('"kind": "start"');
  await killCrm('three', replace, `${await invite('one')}\n`, isStarted);
  t.match(readFileSync(record, 'utf8'), '"isComplete": false', 'the replacement was interrupted');
  const replaced = await crm('three', replace, `${await invite('one')}\n`);
  t.match(replaced, { code: 0, out: /hatwo has joined the cluster: haone and hatwo/ });
  t.match(readFileSync(record, 'utf8'), '"isComplete": true');
});

void t.test('an interrupted join resumes with a different address', async (t) => {
  const { folder, crm, killCrm, invite } = freshHosts(t);
  succeeds(t, await crm('one', 'cluster init --node haone --address 127.88.1.1 --fence manual'));
  const record = join(folder, 'two/var/lib/holdfast/bootstrap.json');
  const isStarted = (): boolean =>
    existsSync(record) && readFileSync(record, 'utf8').includes('"kind": "start"');
  const join2 = 'cluster join --code - --node hatwo --address';
  await killCrm('two', `${join2} 127.88.1.2`, `${await invite('one')}\n`, isStarted);
  const joined = await crm('two', `${join2} 127.88.1.5`, `${await invite('one')}\n`);
  t.match(joined, { code: 0, out: /hatwo has joined the cluster: haone and hatwo/ }, joined.err);
  const status = await crm('two', 'cluster status --json');
  t.match(JSON.parse(status.out), { ring: { addresses: ['127.88.1.5', '127.88.1.1'] } });

  succeeds(t, await crm('two', '--force cluster stop'));
  const replace = 'cluster join --code - --replace hatwo --address';
  const third = record.replace('/two/', '/three/');
  const isThirdStarted = (): boolean =>
    existsSync(third) && readFileSync(third, 'utf8').includes('"kind": "start"');
  // With the old node's address, the replacement joins the ring immediately.
  await killCrm('three', `${replace} 127.88.1.5`, `${await invite('one')}\n`, isThirdStarted);
  const replaced = await crm('three', `${replace} 127.88.1.6`, `${await invite('one')}\n`);
  t.match(
    replaced,
    { code: 0, out: /hatwo has joined the cluster: haone and hatwo/ },
    replaced.err,
  );
});
