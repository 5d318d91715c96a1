/**
 * Follows docs/operate/postgres-maintenance.md. The hosts run Debian 13 with Debian 12's PostgreSQL 15, as they would
 * after an upgrade of the distribution.
 */
import { execSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import type { SystemdHost, SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import t, { type Test } from 'tap';

process.env['HOLDFAST_TEST_DEBIAN'] = 'trixie';
const { imageDirectory, missingSystemdHosts, pairFor } =
  await import('@holdfast/harness/systemd-hosts.js');

const ADDRESS = '10.78.0.110';
const UPDATE = join(CHECKOUT, '.peers/postgresql-update');
const MANUAL = readFileSync(join(CHECKOUT, 'docs/operate/postgres-maintenance.md'), 'utf8');
const sql = (query: string) =>
  `PGPASSWORD=tiger psql -XAtq -h ${ADDRESS} -U postgres -c "${query}"`;
const ROWS = sql('select count(*) from sales');

/** Returns the primary and the standby. */
async function roles({ one, two }: SystemdHosts): Promise<[SystemdHost, SystemdHost]> {
  return (await one.until(sql('show cluster_name'))).includes('haone') ? [one, two] : [two, one];
}

/** Runs the command blocks of a section, from `start` up to but not including `end`. */
async function follow(
  hosts: SystemdHosts,
  title: string,
  { prefix = '', start = 0, end = 99 } = {},
) {
  const section = MANUAL.split(/^## /m).find((each) => each.startsWith(title)) ?? '';
  const blocks = [...section.matchAll(/```sh\n# on (.*)\n([^`]*)```/g)].slice(start, end);
  for (const [, where = '', script = ''] of blocks) {
    const [primary, standby] = await roles(hosts);
    for (const host of /both|then/.test(where) ? [standby, primary] : [primary])
      await host.must(prefix + script);
  }
}

/** Adds a directory of packages to the hosts' apt sources. */
async function offer(hosts: SystemdHosts, source: string, name: string) {
  const directory = join(hosts.share, name);
  cpSync(source, directory, { recursive: true });
  execSync('[ -e Packages ] || apt-ftparchive packages . >Packages', { cwd: directory });
  await hosts.each((host) =>
    host.must(
      `echo 'deb [trusted=yes] file:/srv/share/${name} ./' >>/etc/apt/sources.list; apt-get update -qq`,
    ),
  );
}

async function restores(t: Test, hosts: SystemdHosts) {
  const [primary, standby] = await roles(hosts);
  await primary.must(`${sql('insert into sales select generate_series(1, 50)')}; sleep 1`);
  const target = (await primary.must(sql('select now()'))).trim();
  await primary.must(sql('delete from sales'));
  t.match((await primary.crm('--force postgres restore true')).err, 'add --accept-data-loss');
  await primary.must('crm --wait resource stop db-clone');
  const plan = await primary.crm('postgres restore --dry-run true');
  t.match(plan.err, `the data on ${primary.name} will be saved`, 'the last primary is recognized');
  const restore = (command: string) =>
    primary.run(`crm postgres restore --accept-data-loss "${command}"`);
  t.match((await restore('true')).err, 'did not restore a database');
  const interrupted = restore('sleep 1234');
  await standby.until('pgrep -xf "sleep 1234"');
  await primary.must('pkill -f "crm[.]js postgres restore"');
  await interrupted;
  await standby.until('! pgrep -xf "sleep 1234"');
  const older = String.raw`cd \$PGDATA; touch global/pg_control; echo 14 >PG_VERSION`;
  t.match((await restore(older)).err, 'not of the major version');
  await standby.must('echo 15 >/var/lib/postgresql/15/main/PG_VERSION');
  const unreachable = 'pgbackrest --stanza=main --delta --type=name --target=absent restore';
  t.match((await restore(unreachable)).err, /the recovery failed.*crm postgres adopt/s);
  await primary.must(`crm postgres adopt ${primary.name} --accept-data-loss; crm postgres wait`);
  t.match(await standby.must('crm cluster changes'), /No change/);
  t.equal(await primary.must(ROWS), '0\n', 'an abandoned restore changes nothing');
  await follow(hosts, 'Point-in-time', { prefix: `TARGET='${target}'\n` });
  t.equal(await primary.must(ROWS), '150\n');
  const local =
    'runuser -u postgres -- psql -XAtc "select count(*), pg_is_in_recovery() from sales"';
  t.equal(await primary.must(local), '150|t\n', 'the former primary follows the restored one');
  await primary.must('ls /var/lib/postgresql/15/main.saved/replaced-*');
  await primary.must('crm --wait resource restart db-clone; crm postgres wait');
}

/** The command dies while the database is stopped, and the other node takes the change up again. */
async function interruptUpgrade(t: Test, primary: SystemdHost, standby: SystemdHost) {
  const program = '/usr/lib/postgresql/17/bin/pg_dump';
  const pause = 'touch /tmp/paused; while [ -e /tmp/paused ]; do sleep 0.2; done';
  await primary.must(`mv ${program} ${program}.real`);
  await primary.write(
    program,
    `#!/bin/sh\n[ $# = 1 ] && exec ${program}.real "$1"\n${pause}; exit 1\n`,
    0o755,
  );
  await standby.must('systemd-run --unit upgrade crm postgres upgrade 17 --yes');
  await primary.until('test -e /tmp/paused');
  await standby.must('systemctl kill --signal KILL upgrade');
  const command = 'crm postgres upgrade 17 --resource db';
  t.match(
    await primary.until('crm cluster changes', /unfinished/),
    new RegExp(`stays stopped[^]*run ${command}\n`),
  );
  t.match((await primary.run(`${command} --yes`)).err, /is still running/);
  await primary.must(`mv ${program}.real ${program}; rm /tmp/paused`);
  await primary.until('! pgrep -x pg_upgrade');
  // The missing program ends the second attempt before it has changed anything.
  await standby.must('mv /usr/lib/postgresql/17/bin/pg_upgrade /root');
  t.match(await primary.run(`${command} --yes`), {
    out: /The primary runs on/,
    err: /does not have the programs/,
  });
  await standby.must('mv /root/pg_upgrade /usr/lib/postgresql/17/bin; crm postgres wait');
  t.match(await standby.must('crm cluster changes'), /No change/);
}

async function upgrades(t: Test, hosts: SystemdHosts) {
  const [primary, standby] = await roles(hosts);
  const refusal = async (options = '') =>
    (await primary.crm(`postgres upgrade 17 --yes ${options}`)).err;
  t.match(await refusal(), 'PostgreSQL 17 is not installed');
  await follow(hosts, 'Major', { end: 1 });
  await primary.must(sql('create extension hstore; create unlogged table cache as select 7'));
  const library = '/usr/lib/postgresql/17/lib/hstore.so';
  await standby.must(`mv ${library} /root`);
  t.match(await refusal(), `${standby.name}: the database needs the library ${library}`);
  await standby.must(
    `mv /root/hstore.so ${library}; pg_conftool 15 main set old_snapshot_threshold 60`,
  );
  t.match(await refusal(), /old_snapshot_threshold.*still running/s);
  await standby.must('pg_conftool 15 main remove old_snapshot_threshold');
  await hosts.each((host) => host.must('install -d -o postgres /srv/space'));
  await primary.must(sql("create tablespace space location '/srv/space'"));
  await primary.must(sql('alter table sales set tablespace space'));
  await interruptUpgrade(t, primary, standby);
  for (const name of ['pg_restore', 'pg_dump']) {
    const program = `/usr/lib/postgresql/17/bin/${name}`;
    await primary.must(`mv ${program} ${program}.real`);
    await primary.write(program, `#!/bin/sh\n[ $# = 1 ] && exec ${program}.real "$1"\n`, 0o755);
    const overwrite = /--overwrite [^)]*/.exec(await refusal('--dry-run'))?.[0];
    t.match(await refusal(overwrite), 'the old version is running again', `${name} fails`);
    await primary.must(`mv ${program}.real ${program}; crm postgres wait`);
  }
  await follow(hosts, 'Major', { start: 1 });
  t.match(await primary.must(sql('show server_version')), /^17\./);
  t.equal(await primary.must(sql('table cache')), '7\n');
  t.match(await primary.must('runuser -u postgres -- pgbackrest info'), /\(17\).*full backup/s);
  await primary.must(sql('insert into sales values (0)'));
  await primary.shutDown();
  t.equal(await standby.until(ROWS), '151\n');
}

const skip =
  missingSystemdHosts(['pgbackrest', 'postgresql-17']) ||
  (!existsSync(UPDATE) && 'needs a PostgreSQL update (npm run setup:peers -- --nightly)');

void t.test('the procedures for a PostgreSQL pair', { skip }, async (t) => {
  const hosts = await pairFor(t);
  const { one } = hosts;
  await offer(hosts, join(imageDirectory('bookworm'), 'repository'), 'bookworm');
  execSync(`cp libldap* ${hosts.share}`, { cwd: UPDATE });
  await hosts.each((host) => host.install('postgresql-15', '/srv/share/libldap*'));
  await one.must('echo host all all samenet scram-sha-256 >>/etc/postgresql/15/main/pg_hba.conf');
  await one.must(
    `crm setup postgres --address ${ADDRESS} --data haone --password-file - --yes`,
    'tiger\n',
  );
  await one.must(sql('create table sales as select generate_series(1, 100)'));

  await t.test('backups', async (t) => {
    await follow(hosts, 'Backups');
    t.match(await one.must('runuser -u postgres -- pgbackrest info'), /status: ok/);
  });
  await t.test('a minor upgrade', async (t) => {
    await offer(hosts, UPDATE, 'update');
    await follow(hosts, 'Minor');
    const version = await one.must('dpkg-deb -f /srv/share/update/postgresql-15_*.deb Version');
    t.match(await one.must(sql('show server_version')), version.trim());
    await hosts.each((host) => host.must('systemctl start db-backup'));
    const info = await one.must('runuser -u postgres -- pgbackrest info');
    t.equal(info.match(/full backup/g)?.length, 2, 'the new primary makes the backups');
  });
  await t.test('a point-in-time restore', (t) => restores(t, hosts));
  await t.test('a major upgrade', (t) => upgrades(t, hosts));
  t.same(await hosts.fencings(), []);
});
