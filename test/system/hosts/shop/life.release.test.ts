/** Follows docs/guide/files.md with a whole shop, on a pair that allows no root login over SSH. */
import { setTimeout } from 'node:timers/promises';
import { wallClockNow } from '@holdfast/base';
import { cutPower } from '@holdfast/harness/mock-drbd.js';
import {
  hostsFor,
  missingSystemdHosts,
  type SystemdHost,
  type SystemdHosts,
  untilPairOnline,
} from '@holdfast/harness/systemd-hosts.js';
import t, { type Test } from 'tap';
import {
  FILES,
  hostOf,
  JOB_PERIOD_S,
  LIVE,
  openWholeShop,
  PACKAGES,
  PSQL,
  RENEW,
  SHOP,
} from './site.ts';

const SMB = `smbclient -U anna%cake //${FILES}/files -c`;
const SERVED_SERIAL = `timeout 5 openssl s_client -connect ${SHOP}:443 </dev/null 2>/dev/null | openssl x509 -noout -serial`;
const CRON_COMMANDS = [
  'cluster health',
  'history list',
  'cluster backup --force /root/nightly.tar.gz',
  'resource sync-files --yes',
  'report /root/report',
];

const serialOn = (host: SystemdHost) =>
  host.must(`openssl x509 -noout -serial -in ${LIVE}/fullchain.pem`);
const untilReady = ({ one }: SystemdHosts) => one.until('sleep 1; crm status', /Failover: ready/);

async function renews(t: Test, hosts: SystemdHosts) {
  const active = await hostOf(hosts, 'nginx');
  const standby = hosts.pair.peerOf(active);
  const before = await serialOn(active);
  await active.must('echo UNTESTED=1 >>/etc/shop.env');
  t.notMatch(await active.must(`${RENEW} 2>&1`), /reported error|ERROR/);
  t.not(await serialOn(active), before);
  t.equal(await serialOn(standby), await serialOn(active));
  t.notMatch(await standby.read('/etc/shop.env'), 'UNTESTED', 'the hook copies no other edit');
  await active.must('sed -i /UNTESTED/d /etc/shop.env');
  t.equal(
    await standby.must('systemctl start certbot; systemctl show -P Result certbot'),
    'exec-condition\n',
  );
}

async function copiesSettings(t: Test, { one, two }: SystemdHosts) {
  const rules = '/var/lib/postgresql/db/pg_hba.conf';
  await one.must(
    `echo host all all 192.0.2.0/24 reject >>${rules}; cd /etc/nginx/sites-enabled; mv default shop`,
  );
  t.match(await one.crm('resource sync-files --yes'), {
    code: 1,
    err: /default exists only on hatwo.*nothing was copied/,
  });
  await one.must('crm resource sync-files --yes --delete');
  t.equal(await two.must('nginx -t; ls /etc/nginx/sites-enabled'), 'shop\n');
  t.equal(await two.read(rules), await one.read(rules));
}

async function runsFromCron(t: Test, hosts: SystemdHosts) {
  const { one } = hosts;
  await untilReady(hosts);
  t.match(await one.crm('cluster run true'), { code: 1, err: /sudo/ });
  const lines = CRON_COMMANDS.map((words) => `crm ${words} || echo FAILED`);
  await one.write(
    '/root/nightly',
    `rm /etc/cron.d/nightly; PATH=$PATH:/usr/sbin\n${lines.join('\n')}\necho END\n`,
  );
  await one.write(
    '/etc/cron.d/nightly',
    '* * * * * root sh /root/nightly >/root/nightly.log 2>&1\n',
  );
  t.notMatch(await one.until('cat /root/nightly.log', /^END$/m), /^(FAILED|WARNING|ERROR)/m);
  const saved = await one.must('tar -xOf nightly.tar.gz services/hatwo.tar | tar -tv');
  for (const name of [
    'shop.env',
    'smb.conf',
    'invoices.service',
    'privkey.pem -> ',
    'privkey2.pem',
  ])
    t.match(saved, name);
}

async function patchesBoth(t: Test, hosts: SystemdHosts) {
  for (const host of hosts.pair.all) {
    await host.must('crm --wait node standby');
    await host.install('--reinstall', 'nginx', 'samba');
    await host.reboot();
    await untilPairOnlineAfter(hosts, host);
  }
  t.same(await hosts.fencings(), []);
}

async function untilPairOnlineAfter(hosts: SystemdHosts, host: SystemdHost) {
  await host.until('crm node online');
  await untilPairOnline(hosts);
  await untilReady(hosts);
}

async function losesPower(t: Test, hosts: SystemdHosts) {
  const { client, three } = hosts;
  const active = await hostOf(hosts, 'nginx');
  const serial = await serialOn(active);
  t.equal((await hostOf(hosts, 'smbd')).name, active.name);
  await client.until(`${PSQL} -c 'select count(*) > 0 from runs'`, /t/);
  // The job becomes due while no node runs its timer.
  const periodMs = JOB_PERIOD_S * 1000;
  await setTimeout(periodMs - ((wallClockNow() + 3000) % periodMs));
  const due = Math.ceil(wallClockNow() / periodMs);
  await cutPower(hosts, active);
  await client.until(`curl -fsk -m 5 --noproxy '*' https://${SHOP}/orders`, /tea/);
  t.equal(await client.must(SERVED_SERIAL), serial);
  t.equal(await three.until(`${SMB} 'get invoice copy' >&2 && cat copy`), 'paid\n');
  await untilPairOnline(hosts);
  await untilReady(hosts);
  const query = `select floor(extract(epoch from at) / ${JOB_PERIOD_S}) from runs order by at`;
  const runs = (await client.until(`${PSQL} -c '${query}'`, new RegExp(`${due}`)))
    .trim()
    .split('\n')
    .map(Number);
  t.ok(runs.length > 1);
  t.same(
    runs,
    runs.map((_, index) => (runs[0] ?? 0) + index),
    `one run for each of ${runs.length} due times`,
  );
}

void t.test('a whole shop', { skip: missingSystemdHosts(PACKAGES) }, async (t) => {
  const hosts = await hostsFor(t, { count: 3 });
  await openWholeShop(hosts);
  await (await hostOf(hosts, 'smbd')).must('smbpasswd -s -a anna; sync', 'cake\ncake\n');
  await hosts.three.must(`echo paid >invoice; ${SMB} 'put invoice'`);
  await t.test("certbot's hook copies the certificate", (t) => renews(t, hosts));
  await t.test('a renamed site and a rule of the database are copied', (t) =>
    copiesSettings(t, hosts),
  );
  await t.test("root's cron reaches the other node", (t) => runsFromCron(t, hosts));
  await t.test('both nodes are patched', (t) => patchesBoth(t, hosts));
  await t.test('the active node loses power', (t) => losesPower(t, hosts));
  await t.test('the survivor renews the certificate', (t) => renews(t, hosts));
});
