/** Tests `crm postgres set` and `restart` with Debian's PostgreSQL, under a client that writes. */
import { missingSystemdHosts, pairFor, type SystemdHost } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';

const ADDRESS = '10.78.0.110';
const WRITER = `export PGPASSWORD=tiger PGCONNECT_TIMEOUT=1
for id in $(seq 100000); do
  psql -Xqh ${ADDRESS} -U postgres -c "insert into orders values ($id)" && echo $id >>/srv/share/acknowledged
  sleep 0.2
done`;

const sql = async (host: SystemdHost, query: string): Promise<string> =>
  (await host.must('cd /; runuser -u postgres -- psql -XAtq', query)).trim();

const skip = missingSystemdHosts(['postgresql']);

void t.test('the settings of a PostgreSQL pair', { skip }, async (t) => {
  const hosts = await pairFor(t);
  const { one, two } = hosts;
  await hosts.each((host) => host.install('postgresql'));
  await one.must(
    `crm setup postgres --yes --address ${ADDRESS} --data new --password-file -`,
    'tiger\n',
  );
  const primary = async () => ((await sql(one, 'select pg_is_in_recovery()')) === 'f' ? one : two);
  const shown = (name: string) => hosts.each((host) => sql(host, `show ${name}`));
  const crm = (words: string) => one.run(`crm postgres ${words} 2>&1`);
  await sql(await primary(), 'create table orders (id int)');
  await two.write('/opt/writer.sh', WRITER);
  await two.must('systemd-run --unit writer sh /opt/writer.sh');

  await t.test('a value is applied on both nodes, or on neither', async (t) => {
    t.match(await crm('set work_mem=64MB "log_line_prefix=%m it\'s "'), {
      code: 0,
      out: /use the new/,
    });
    t.same(await shown('work_mem'), ['64MB', '64MB']);
    for (const [setting, error] of [
      ['work_memory=1', /unrecognized configuration parameter/],
      ['maintenance_work_mem=lots', /invalid value/],
      ['session_preload_libraries=absent', /could not access file "absent"/],
      ['shared_preload_libraries=pg_stat_statements,absent', /would not start.*"absent"/],
      ['max_connections=2', /would not start.*less than/],
      ['wal_level=minimal', /would not start.*WAL streaming/],
    ] as const)
      t.match(await crm(`set work_mem=1MB ${setting}`), { code: 1, out: error });
    t.same(await shown('work_mem'), ['64MB', '64MB']);
    t.match(await crm('set work_mem=default'), { code: 0 });
    t.same(await shown('work_mem'), ['4MB', '4MB']);
  });

  await t.test('a raised limit costs one switchover', async (t) => {
    const before = await primary();
    const libraries = 'shared_preload_libraries=pg_stat_statements,auto_explain';
    t.match((await crm(`set max_connections=150 ${libraries}`)).out, /pending for max_connections/);
    t.match(await crm('restart --yes'), { code: 0, out: /use their configured/ });
    t.equal(await primary(), hosts.peerOf(before));
    t.same(await shown('max_connections'), ['150', '150']);
  });

  await t.test('a lowered limit costs none, also beside a raised one', async (t) => {
    const before = await primary();
    await crm('set max_connections=50 max_worker_processes=12');
    t.match(await crm('restart --yes'), { code: 0, out: /use their configured/ });
    t.equal(await primary(), before);
    t.same(await shown('max_connections'), ['50', '50']);
    t.same(await shown('max_worker_processes'), ['12', '12']);
  });

  await t.test('ALTER SYSTEM on one node is shown and copied', async (t) => {
    const active = await primary();
    await active.until('crm status services', /^OK/m);
    await sql(active, "alter system set work_mem = '32MB'");
    t.match(await active.run('crm resource diff db'), { out: /work_mem/, err: /^$/ });
    await active.must('crm resource sync-files db --yes');
    await active.must(
      `crm --wait resource move db-clone ${hosts.peerOf(active).name} --until-done`,
    );
    t.equal(await sql(await primary(), 'show work_mem'), '32MB');
  });

  await two.must('systemctl stop writer');
  const stored = (await sql(await primary(), 'select id from orders')).split('\n');
  const acknowledged = (await two.must('cat /srv/share/acknowledged')).trim().split('\n');
  t.same(
    acknowledged.filter((id) => !stored.includes(id)),
    [],
  );
  t.notMatch(await one.must('crm configure show'), /^location/m);
  t.same(await hosts.fencings(), []);
});
