/** Replaces a node of a pair that runs Debian's nginx and the PostgreSQL recipe. */
import { missingSystemdHosts, pairFor } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';

const ADDRESS = '10.78.0.110';
const LOG = '/var/log/postgresql/postgresql-*-main.log';
const SERVERS = 'cat /run/nginx.pid; head -n 1 /var/lib/postgresql/*/main/postmaster.pid';

const sql = (query: string): string =>
  `PGPASSWORD=tiger psql -XAt -h ${ADDRESS} -U postgres -c "${query}"`;

void t.test('a pair with nginx and PostgreSQL', { skip: missingSystemdHosts() }, async (t) => {
  const hosts = await pairFor(t);
  const { one, two } = hosts;
  await hosts.each(async (host) => {
    await host.install('nginx', 'postgresql');
    await host.must('systemctl disable --now nginx');
  });
  await one.must('echo host all all samenet scram-sha-256 >>/etc/postgresql/*/main/pg_hba.conf');
  const setup = `crm setup postgres --address ${ADDRESS} --data haone --password-file - --yes`;
  await one.must(setup, 'tiger\n');
  await one.must(`crm --wait node standby hatwo
    crm --wait configure primitive web systemd:nginx op monitor interval=10s
    ${sql('create table sales as select 42')}
    crm cluster backup /srv/share/backup.tar.gz`);

  await t.test("Debian's tools reach the server", async (t) => {
    await one.must('pg_conftool set work_mem 7MB; systemctl reload postgresql');
    await one.until(sql('show work_mem'), /7MB/);
    await one.must('logrotate --force /etc/logrotate.d/postgresql-common');
    await one.run(sql('select after_rotation'));
    t.match(await one.must(`cat ${LOG}.1`), 'work_mem');
    t.match(await one.must(`cat ${LOG}`), /^[^\0]*after_rotation/);
    await one.must(`truncate --size=2G ${LOG}`);
    await one.until('crm status', /larger than 1024 MB/);
    await one.must(`truncate --size=0 ${LOG}`);
  });

  const servers = await one.must(SERVERS);
  for (const [name, command] of [
    ['with a backup', 'crm cluster restore /srv/share/backup.tar.gz; crm cluster trust'],
    ['without a backup', 'crm cluster join haone --replace hatwo'],
  ] as const)
    await t.test(`a node is replaced ${name}`, async (t) => {
      await two.must('crm cluster stop');
      await two.wipe();
      await two.install('nginx', 'postgresql');
      await two.authorizeOn(one);
      await two.must(`systemctl is-active nginx; ${command}`);
      await two.until('crm_mon -1', /Node hatwo: standby.*Promoted: \[ haone/s);
      t.equal((await two.run('systemctl is-enabled nginx')).out, 'disabled\n');
      t.match((await two.crm('setup node haone --yes')).err, 'db is not promoted on hatwo');
      await two.until('crm setup node hatwo --dry-run', /move the empty database/);
      await one.must('crm setup node hatwo --yes');
      t.match(await two.must('crm setup node hatwo'), 'Nothing needs to be changed');
      t.equal(await one.must(SERVERS), servers, "the survivor's servers were not restarted");
    });

  await t.test('the new node takes over', async (t) => {
    await two.must('pg_conftool set listen_addresses localhost; crm node online hatwo');
    await one.until(sql('select state from pg_stat_replication'), /streaming/);
    t.match(await one.until('crm explain readiness', /listen_addresses/), /not ready/i);
    await one.must(
      'crm --wait node standby hatwo; crm setup node hatwo --yes; crm node online hatwo',
    );
    await one.until('crm status', /Failover: ready/);
    await one.shutDown();
    t.equal(await two.until(sql('table sales')), '42\n');
    t.equal(await two.must(sql('show work_mem')), '7MB\n');
    t.match(await two.until('curl -sf http://localhost/'), 'nginx');
    t.same(await hosts.fencings(), []);
  });
});

void t.test(
  'crm cluster trust succeeds if sudo needs a password',
  { skip: missingSystemdHosts() },
  async (t) => {
    const { one, two } = await pairFor(t);
    await two.write('/etc/ssh/sshd_config.d/root.conf', 'PermitRootLogin no\n');
    await two.must('systemctl restart ssh');
    const terminal = one.start('script -qec "crm cluster trust anna@hatwo" /dev/null');
    let output = '';
    for await (const chunk of terminal.stdout) {
      output += String(chunk);
      if (/password[^\n]*: *\S*$/i.test(String(chunk))) terminal.stdin.write('tea\r');
    }
    t.match(output, 'hatwo: login works, and sudo prompts for a password');
    t.notMatch(output, 'ERROR');
    await two.must('systemctl stop holdfast; dpkg --purge holdfast');
    t.equal(await two.must('cd ~anna/.ssh; stat -c "%U %s" authorized_keys'), 'anna 0\n');
  },
);
