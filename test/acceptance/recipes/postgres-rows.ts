/** Acceptance rows for `crm setup postgres`. Each row starts with two hosts that have just formed a cluster. */
import assert from 'node:assert/strict';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import { MACHINE_NAMES, MACHINE_WAIT } from '@holdfast/harness/machines.js';
import { missingSystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import type { Row } from '../row.ts';
import { type RecipeHosts, withJoinedHosts } from './hosts.ts';
import {
  ADDRESS,
  checkFailover,
  clientSql,
  localSql,
  ORDERS,
  PASSWORD,
  setup,
} from './postgres-client.ts';
import { LAYOUT_SCENARIOS } from './postgres-layouts.ts';

/** Prints a checksum of everything that a recipe may change, apart from the content of the databases. */
const HOST_STATE = `find /etc/postgresql -type f | sort | xargs cat | cksum
cat /var/lib/postgresql/*/main/postgresql.auto.conf | cksum
pg_lsclusters; crm configure show; ls /var/lib/holdfast-setup/*.json 2>/dev/null || true`;

const SCENARIOS = [
  ['a new database is set up at a terminal and survives a power cut', setsUpNewDatabase],
  ['an existing database on the other node is replicated and survives a power cut', keepsDatabase],
  ['data on the other node is replaced only after a confirmation that names it', protectsData],
  ['an interrupted setup is rolled back, repeated and resumed from the other node', recovers],
  [
    'missing extensions are refused, unlogged tables are listed, and strict mode blocks commits',
    checksContents,
  ],
  ...LAYOUT_SCENARIOS,
] as const;

export const POSTGRES_ROWS: readonly Row[] = SCENARIOS.map(([name, scenario], index) => {
  const needs = missingSystemdHosts(['postgresql']) || missing({ packages: ['postgresql'] });
  const row = { number: index + 1, name };
  return needs === false ? { ...row, run: () => withJoinedHosts(scenario) } : { ...row, needs };
});

function hostStates({ must }: RecipeHosts): Promise<readonly string[]> {
  return Promise.all(MACHINE_NAMES.map((name) => must(name, HOST_STATE)));
}

async function checkPasswordIsHidden({ run }: RecipeHosts, output: string): Promise<void> {
  assert.doesNotMatch(output, /s3cr/);
  for (const name of MACHINE_NAMES) {
    const places = '/var/log /var/lib/holdfast /var/lib/holdfast-setup /var/lib/postgresql/*.log';
    assert.equal((await run(name, `grep -rls s3cr ${places}`)).output, '');
  }
}

async function setsUpNewDatabase(hosts: RecipeHosts): Promise<void> {
  const { code, screen } = await hosts.type('hatwo', 'crm setup postgres', [
    [/clients will connect to: $/, ADDRESS],
    [/Number or name: $/, 'new'],
    [/Password of the role postgres: $/, PASSWORD],
    [/Number or name \[yes\]: $/, ''],
    [/Apply this plan\? .*$/, 'y'],
  ]);
  assert.equal(code, 0, screen);
  assert.match(screen, /run on haone and can fail over to hatwo/);
  assert.match(screen, new RegExp(`psql "host=${ADDRESS} `));
  assert.equal(await clientSql(hosts, 'select sync_state from pg_stat_replication'), 'sync');
  await checkPasswordIsHidden(hosts, screen);
  await clientSql(hosts, ORDERS);
  await checkFailover(hosts, 'haone');
}

async function keepsDatabase(hosts: RecipeHosts): Promise<void> {
  const { must } = hosts;
  await localSql(hosts, 'hatwo', ORDERS);
  await localSql(hosts, 'hatwo', "alter system set listen_addresses = 'localhost'");
  await localSql(hosts, 'hatwo', "alter system set log_statement = 'all'");
  await must(
    'hatwo',
    `cd /etc/postgresql/*/main; echo 'work_mem = 7MB' >conf.d/site.conf
    echo 'host all all ${hosts.outside}/32 scram-sha-256' >>pg_hba.conf`,
  );
  await localSql(hosts, 'hatwo', 'select pg_reload_conf()');
  const before = await hostStates(hosts);
  assert.match(await must('haone', setup('--data hatwo --dry-run')), /listen_addresses = '\*'/);
  assert.deepEqual(await hostStates(hosts), before, 'the dry run changed something');
  const output = await must('haone', setup('--data hatwo --yes'));
  assert.match(output, /run on hatwo and can fail over to haone/);
  assert.doesNotMatch(await must('haone', 'crm status'), /What Is Wrong|Failed/);
  await checkPasswordIsHidden(hosts, output);
  assert.match(await must('hatwo', setup('--data hatwo --json')), /"changed": false/);
  await checkFailover(hosts, 'hatwo');
  assert.equal(await clientSql(hosts, 'show work_mem'), '7MB');
}

async function protectsData(hosts: RecipeHosts): Promise<void> {
  const { run, must } = hosts;
  await localSql(hosts, 'haone', ORDERS);
  await localSql(hosts, 'hatwo', 'create table invoices as select 7 n');
  await localSql(hosts, 'haone', "alter role postgres password 'another'");
  const before = await hostStates(hosts);
  const refusals = [
    ['--data new --yes', /has data, and would have to be stopped/],
    ['--data haone --yes', /has a different password/],
    [`--data haone --yes --address ${hosts.outside}`, /is in use by the host with the MAC address/],
  ] as const;
  for (const [options, reason] of refusals) {
    const command = setup(options).replace(/--address \S+ (?=.*--address)/, '');
    const { code, output } = await run('haone', command);
    assert.equal(code, 1, output);
    assert.match(output, reason);
  }
  await localSql(hosts, 'haone', 'alter role postgres password null');
  const { code, output } = await run('haone', setup('--data haone --yes --synchronous no'));
  assert.equal(code, 107, output);
  assert.deepEqual(await hostStates(hosts), before, 'a refused setup changed something');
  const [option = ''] = /--overwrite hatwo:postgres:\d+/.exec(output) ?? [];
  await must('haone', setup(`--data haone --yes --synchronous no ${option}`));
  assert.equal(await localSql(hosts, 'hatwo', 'select n from orders'), '42');
  await must('hatwo', 'test -e /var/lib/postgresql/*/main.before-*/PG_VERSION');
}

async function checksContents(hosts: RecipeHosts): Promise<void> {
  const { run, must } = hosts;
  await localSql(hosts, 'haone', "alter system set wal_level = 'logical'");
  await must(
    'haone',
    `systemctl restart 'postgresql@*'; runuser -u postgres -- psql -v ON_ERROR_STOP=1 <<'END'
create database "port=1 'shop'";
create role clerk; alter role clerk set session_preload_libraries = auto_explain;
select pg_create_logical_replication_slot('holdfast_orders', 'test_decoding');
\\connect postgresql:///port%3D1%20%27shop%27
create extension hstore; create extension citext version '1.6'; create unlogged table carts (n int);
END`,
  );
  const files =
    '/usr/lib/postgresql/*/lib/{test_decoding,auto_explain}.so* /usr/share/postgresql/*/extension/{hstore.control,citext--*1.6}*';
  await must('hatwo', `bash -c 'tar -cPf /root/removed.tar --remove-files ${files}'`);
  const { code, output } = await run('haone', setup('--data haone --yes'));
  assert.equal(code, 1, output);
  for (const name of [
    'extension hstore',
    '1.6 of the extension citext',
    'test_decoding.so',
    'auto_explain.so',
  ])
    assert.match(output, new RegExp(`hatwo: the database needs .*${name}`));
  await must('hatwo', 'tar -xPf /root/removed.tar');
  assert.match(
    await must('haone', setup('--data haone --yes --synchronous strict')),
    /not replicated.*"port=1 'shop'"\.public\.carts/,
  );
  await must('haone', 'crm --wait node standby hatwo');
  await must('haone', 'crm setup node hatwo --yes');
  const commit = localSql(hosts, 'haone', ORDERS);
  const offer = /commits are blocked.*: (crm resource param .* false)/;
  const status = await eventuallyValue(
    'the status reports blocked commits',
    () => must('haone', 'crm status'),
    (text) => offer.test(text),
    MACHINE_WAIT,
  );
  assert.match(status, /do not survive a failover: holdfast_orders/);
  assert.equal(await localSql(hosts, 'haone', "select to_regclass('orders') is null"), 't');
  await must('haone', offer.exec(status)?.[1] ?? 'false');
  await commit;
}

async function recovers(hosts: RecipeHosts): Promise<void> {
  const { run, must } = hosts;
  await localSql(hosts, 'haone', ORDERS);
  await must(
    'haone',
    'cd /var/lib/postgresql/*/ && runuser -u postgres -- sh -c "umask 077; echo mine >main.pgpass"',
  );
  const before = await hostStates(hosts);
  const killAt = (pattern: string): Promise<unknown> =>
    must(
      'haone',
      `: >/tmp/output; ${setup('--data haone --yes')} >/tmp/output 2>&1 &
      until grep -q '${pattern}' /tmp/output; do kill -0 $! || { cat /tmp/output; exit 1; }; sleep 0.05; done
      kill -STOP $!; echo $! >/tmp/pid`,
    );
  const kill = (): Promise<unknown> => must('haone', 'kill -KILL $(cat /tmp/pid); sleep 2');
  await killAt('^  waiting\\|^  ha[a-z]*: ');
  assert.match(
    (await run('hatwo', 'crm setup postgres --undo')).output,
    /already running on haone/,
  );
  await eventuallyValue(
    'the standby streams',
    () =>
      run(
        'haone',
        'runuser -u postgres -- psql -XAtc "select sync_state from pg_stat_replication"',
      ),
    ({ output }) => output === 'sync',
    { ...MACHINE_WAIT, intervalMs: 1000 },
  );
  await kill();
  for (const name of MACHINE_NAMES)
    await must(name, "sed -i '1i # a later edit' /etc/postgresql/*/main/pg_hba.conf");
  await must('hatwo', 'crm setup postgres --undo --yes');
  for (const name of MACHINE_NAMES)
    await must(name, "grep -r 'a later edit' /var/lib/holdfast-setup");
  assert.equal(await must('haone', 'cat /var/lib/postgresql/*/main.pgpass'), 'mine');
  assert.deepEqual(await hostStates(hosts), before, 'the rollback left a change');
  await localSql(hosts, 'haone', 'insert into orders values (1)');
  assert.equal(await localSql(hosts, 'haone', 'select count(*) from pg_replication_slots'), '0');

  await killAt('^\\[.*allow replication');
  await kill();
  await killAt('^  waiting\\|^  ha[a-z]*: ');
  await kill();
  assert.match(await must('haone', 'cat /tmp/output'), /An earlier setup was interrupted/);
  assert.match(await must('hatwo', 'crm setup postgres --yes'), /can fail over to hatwo/);
  assert.equal(await localSql(hosts, 'hatwo', 'select sum(n) from orders'), '43');
}
