/** Unfinished, concurrent and repeated changes to a pair on hosts with systemd. */
import {
  missingSystemdHosts,
  pairFor,
  type SystemdHost,
  type SystemdHosts,
} from '@holdfast/harness/systemd-hosts.js';
import t, { type Test } from 'tap';

const skip = missingSystemdHosts();
const [SHOP, MOVED, WIKI] = ['10.78.0.100', '10.78.0.102', '10.78.0.101'];
const UNITS = { shop: 8080, till: 8081, wiki: 8082, cache: 8083 };

const get = (address: string, port: number): string =>
  `curl -fsS -m 3 -o /dev/null --noproxy '*' http://${address}:${port}/`;

/** A unit fails to start while /run/NAME.broken exists, and takes until /run/NAME.slow is gone to stop. */
function unit(name: string, port: number): string {
  return `[Service]
ExecStartPre=/usr/bin/test ! -e /run/${name}.broken
ExecStart=/usr/bin/python3 -m http.server ${port} -d /usr/share
ExecStop=/bin/sh -c 'touch /run/${name}.stopping; while [ -e /run/${name}.slow ]; do sleep 0.2; done'
`;
}

async function activeNode({ one, two }: SystemdHosts, name: string): Promise<SystemdHost> {
  return (await one.run(`systemctl is-active ${name}`)).code === 0 ? one : two;
}

const pidOf = (host: SystemdHost, name: string) => host.must(`systemctl show -P MainPID ${name}`);

async function reportsFailedSetup(t: Test, hosts: SystemdHosts) {
  const { one, two, client } = hosts;
  await hosts.each((host) => host.must('touch /run/till.broken'));
  const failed = await one.crm('setup service --with shop --service till.service --yes');
  t.match(failed, { code: 1, err: 'crm setup service --name till --undo' });
  await hosts.each((host) => host.must('rm /run/till.broken'));
  await one.must('crm resource cleanup till');
  await client.until(get(SHOP, 8081));
  const finding = /crm setup service for till is unfinished[^]*crm setup service --name till/;
  t.match(await two.crm('cluster health'), { code: 1, out: finding });
  t.match(await two.must('crm status'), finding);
  t.match(await two.must('crm configure show till'), /date lt .* critical=false/);

  const beside = await two.crm('setup service --with till --service wiki.service --yes');
  t.match(beside, { code: 64, err: 'the setup of till is unfinished' });
  for (const options of ['--name wiki', '--service wiki.service', `--address ${WIKI}`])
    t.match(await two.crm(`setup service ${options} --undo --yes`), {
      code: 1,
      err: 'no unfinished',
    });
  await client.must(get(SHOP, 8081));

  await two.must('crm setup service --name till --yes');
  t.notMatch(await one.must('crm status; crm configure show till'), /unfinished|critical=false/);
}

async function discardsTrial(t: Test, hosts: SystemdHosts) {
  const { one, two } = hosts;
  await hosts.each((host) => host.must('touch /run/cache.broken'));
  t.match(await one.crm('setup service --with shop --service cache.service --yes'), { code: 1 });
  await hosts.each((host) => host.must('rm /run/cache.broken'));
  t.match(await two.must('crm configure show cache'), /critical=false/);
  await two.must('crm --wait resource cleanup cache; crm cluster changes --discard cache');
  t.notMatch(await one.must('crm status; crm configure show cache'), /unfinished|critical=false/);
  await one.must('crm setup remove cache --yes');
}

async function excludesOthers(t: Test, hosts: SystemdHosts) {
  const { one, two, client } = hosts;
  await one.must('touch /run/wiki.slow; systemctl start wiki');
  const setup = `crm setup service --service wiki.service --address ${WIKI} --yes`;
  one.start(`echo $$ >/run/pid; exec ${setup} >/run/setup.log 2>&1`);
  await one.until('test -e /run/wiki.stopping');
  const running =
    /crm setup service for wiki is (already )?running on haone \(PID \d+, user root\)/;
  t.match(await two.must('crm status'), running);
  t.match(await two.crm('cluster rehearse --power-cycle --yes'), { code: 107, err: running });
  t.match(await two.crm('setup service --with shop --service cache.service --yes'), {
    code: 1,
    err: running,
  });
  t.equal((await two.crm('setup service --name shop --yes')).code, 0, 'a comparison is no change');
  await two.must('crm --wait node standby hatwo; crm --wait node online hatwo');

  await one.must('kill -KILL $(cat /run/pid)');
  await two.until(
    'crm status',
    /crm setup service for wiki is unfinished; it ended at step 1 of 2/,
  );
  t.match(await two.run(setup), {
    code: 1,
    err: 'haone: a step of an interrupted change is still running',
  });
  await one.must('rm /run/wiki.slow');
  await one.until('! systemctl is-active wiki | grep deactivating');

  await one.must('touch /run/wiki.slow; rm /run/wiki.stopping');
  two.start(`echo $$ >/run/pid; exec ${setup} >/run/setup.log 2>&1`);
  await one.until('test -e /run/wiki.stopping');
  await two.must('kill -HUP $(cat /run/pid)');
  await one.must('rm /run/wiki.slow');
  await client.until(get(WIKI, 8082));
  await one.until('crm cluster changes', /No change is running or unfinished/);
}

async function refusesDuringRehearsal(t: Test, { one, two }: SystemdHosts) {
  one.start(`crm cluster rehearse --yes --check 'sleep 3'`);
  await two.until('crm status', /a rehearsal is in progress/);
  const update = await two.crm('setup service --name wiki --check 8082 --update --yes');
  t.match(update, { code: 1, err: 'a rehearsal is in progress' });
  t.match(await two.must('crm cluster changes'), 'No change');
  await two.until('sleep 1; crm status', /Last rehearsal: passed/);
}

async function updatesCheck(t: Test, hosts: SystemdHosts) {
  const { two } = hosts;
  const active = await activeNode(hosts, 'shop');
  const pid = await pidOf(active, 'shop');
  const update = (options: string) =>
    two.crm(`setup service --name shop ${options} --update --yes`);
  t.match(await two.crm('setup service --name shop --check 8080 --yes'), {
    code: 1,
    err: '--update',
  });
  // The other node restores the settings of an update that was interrupted after its commit.
  await hosts.one.must(`crm setup service --name shop --check 8099 --update --yes >/dev/null &
    until crm configure show shop-service | grep 8099; do kill -0 $!; done; kill -KILL $!`);
  t.match(await update(''), {
    code: 1,
    err: 'previous settings of shop were restored',
  });
  t.notMatch(await two.must('crm configure show shop shop-service'), /8099|date lt/);
  t.match(await update(`--check http://${SHOP}:8080/doc/`), { code: 0 });
  t.match(await two.must('crm configure show shop-service'), `${SHOP}:8080/doc/`);
  t.match(await update(`--check http://${SHOP}:8080/doc/ --json`), {
    code: 0,
    out: '"changed": false',
  });
  t.match(await update('--mount /srv/shop --disk /dev/sdb'), {
    code: 1,
    err: '--update cannot change',
  });
  t.equal(await pidOf(active, 'shop'), pid, 'nothing was restarted');
}

async function updatesPrograms(t: Test, hosts: SystemdHosts) {
  const { one, two, client } = hosts;
  const active = await activeNode(hosts, 'shop');
  const wikiPid = await pidOf(await activeNode(hosts, 'wiki'), 'wiki');
  await one.must('crm resource meta shop-service set priority 7');
  const update = (options: string) =>
    two.crm(`setup service --name shop ${options} --update --yes`);
  const both = '--service shop.service --service cache.service';
  await hosts.each((host) => host.must('touch /run/cache.broken'));
  t.match(await update(both), { code: 1, err: 'previous settings of shop were restored' });
  await client.must(get(SHOP, 8080));
  await hosts.each((host) => host.must('rm /run/cache.broken'));

  t.match(await update(`${both} --address ${MOVED}`), { code: 0 });
  for (const port of [8080, 8083]) await client.must(get(MOVED, port));
  const shown = await one.must('crm configure show shop shop-shop shop-service');
  t.match(shown, 'group shop shop-address shop-shop shop-service');
  t.match(shown, /primitive shop-shop systemd:shop[^]*?priority=7/);
  t.match(
    shown,
    new RegExp(`primitive shop-service systemd:cache[^]*?service-check="?http://${MOVED}:8080`),
  );
  t.notMatch(await one.must('crm configure show'), /date lt/);

  t.match(await update('--service shop.service'), { code: 0, err: 'cache.service is stopped' });
  t.equal((await active.run('systemctl is-active shop')).code, 0, 'the service has not moved');
  t.not((await active.run('systemctl is-active cache')).code, 0);
  t.equal(await pidOf(await activeNode(hosts, 'wiki'), 'wiki'), wikiPid);
  await client.until(get(MOVED, 8081));
}

void t.test('changes to a pair', { skip, timeout: 900_000 }, async (t) => {
  const hosts = await pairFor(t);
  for (const [name, port] of Object.entries(UNITS))
    await hosts.each((host) => host.write(`/etc/systemd/system/${name}.service`, unit(name, port)));
  await hosts.one.must(`crm setup service --service shop.service --address ${SHOP} --yes`);
  await t.test('a failed setup is reported until it is finished', (t) =>
    reportsFailedSetup(t, hosts),
  );
  await t.test('discarding a setup ends its trial', (t) => discardsTrial(t, hosts));
  await t.test('a running change excludes others, and survives a hangup', (t) =>
    excludesOthers(t, hosts),
  );
  await t.test('a rehearsal excludes a change', (t) => refusesDuringRehearsal(t, hosts));
  await t.test('--update changes a check without a restart', (t) => updatesCheck(t, hosts));
  await t.test('--update changes the units and the address', (t) => updatesPrograms(t, hosts));
});
