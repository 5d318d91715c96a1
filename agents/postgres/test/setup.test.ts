/** The checks of an existing database, and the plan for replication slots. */
import { join } from 'node:path';
import { createAgentTestHost } from '@holdfast/agent/test-host';
import { agent } from '@holdfast/postgres';
import t from 'tap';
import type { PostgresSlot } from '#src/slots/facts.js';
import { findHbaMethod } from '#src/server/hba.js';
import { planPostgresSlots, postgresSlotName, type SlotFacts } from '#src/slots/slots.js';
import { findEnabledPostgresUnit } from '#src/server/units.js';
import type { PostgresSettings } from '#src/world.js';

const DATA = '/srv/db/main';

void t.test('pg_hba.conf is reported only if it certainly rejects a login', (t) => {
  const rows = [
    ['host replication postgres 192.0.2.0/24 md5', 'md5'],
    ['host all,replication all all trust # comment', 'trust'],
    ['hostssl replication \\\n all 192.0.2.2/32 cert', 'cert'],
    ['host all all 0.0.0.0/0 md5', 'reject'],
    ['#host replication all all md5\nlocal replication all peer', 'reject'],
    ['host replication all 127.0.0.1/32 md5\nhost replication all ::/0 md5', 'reject'],
    ['host replication other all md5', 'reject'],
    ['host replication all 192.0.2.2/32 reject\nhost replication all all md5', 'reject'],
    ['host replication +group all md5', undefined],
    ['host replication all samenet md5', undefined],
    ['host replication all 192.0.2.0 255.255.255.0 md5', undefined],
    ['host replication all 192.0.2.0/99 md5', undefined],
    ['hostnossl replication all all reject', undefined],
    ['include_dir hba.d', undefined],
  ] as const;
  const login = { database: 'replication', user: 'postgres', address: '192.0.2.2' };
  for (const [text, expected] of rows) t.equal(findHbaMethod(text, login), expected, text);
  t.end();
});

void t.test("validation prints the lines that initdb's defaults lack", async (t) => {
  const settings: Readonly<Record<string, string>> = {
    ...{ listen_addresses: 'localhost', wal_level: 'minimal', max_wal_senders: '0' },
    ...{ hba_file: `${DATA}/pg_hba.conf`, config_file: `${DATA}/postgresql.conf` },
    data_directory: DATA,
  };
  const validate = async (more: Readonly<Record<string, string>>): Promise<string> => {
    const host = createAgentTestHost({
      run: (command) =>
        command[0] === 'cibadmin'
          ? '<nodes><node id="1" uname="haone"/><node id="2" uname="hatwo"/></nodes>'
          : settings[command[command.indexOf('-C') + 1] ?? ''],
    });
    for (const name of ['PG_VERSION', 'postgresql.conf'])
      host.fileTexts.set(`${DATA}/${name}`, '15');
    host.fileTexts.set(`${DATA}/pg_hba.conf`, 'host all all 127.0.0.1/32 scram-sha-256\n');
    host.fileTexts.set('/etc/passwd', 'postgres:x:1:1::/var/lib/postgresql:/bin/sh\n');
    const parameters = {
      ...{ pgdata: DATA, addresses: 'haone:192.0.2.1 hatwo:192.0.2.2' },
      ...{ CRM_meta_on_node: 'haone', ...more },
    };
    const outcome = await agent.perform({ task: 'validate-all', resource: 'db', parameters }, host);
    t.equal(outcome.code, 0, 'a finding is only a warning');
    return (outcome.warnings ?? []).map(({ message }) => message).join('\n');
  };
  const text = await validate({});
  t.match(text, "listen_addresses = '*'; wal_level = replica; max_wal_senders = 10");
  t.match(text, 'host replication postgres 192.0.2.2/32 scram-sha-256; host postgres postgres');
  t.match(text, 'add the parameter password');
  const misnamed = await validate({ create_on: 'ha1', password: 'secret' });
  t.match(misnamed, 'create_on=ha1 is not a node; use one of haone, hatwo');
  t.notMatch(misnamed, 'password');
});

void t.test('a unit is reported if it starts this server at boot', async (t) => {
  const etc = '/etc/postgresql/15/main';
  const rows = [
    ['postgresql.service', '', 'auto', /echo manual >.*start\.conf/],
    ['postgresql.service', '', '# auto\nmanual', undefined],
    ['postgresql@15-main.service', '', 'manual', /systemctl disable postgresql@15-main/],
    ['postgresql@15-other.service', '', 'manual', undefined],
    ['postgresql-15.service', `Environment=PGDATA=${DATA}/`, '', /disable postgresql-15/],
    ['postgresql-15.service', 'Environment=PGDATA=/other', '', undefined],
  ] as const;
  for (const [unit, text, start, expected] of rows) {
    const wants = t.testdir({ [unit]: '' });
    const { files, fileTexts } = createAgentTestHost();
    fileTexts.set(join(wants, unit), text).set(`${etc}/start.conf`, start);
    const world = { files, settings: { data: DATA } as PostgresSettings };
    const found = await findEnabledPostgresUnit(world, `${etc}/postgresql.conf`, wants);
    if (expected === undefined) t.equal(found, undefined, unit);
    else t.match(found, expected, unit);
  }
});

void t.test("a unit's data directory may come from a drop-in or from SUSE's file", async (t) => {
  const root = t.testdir({
    wants: { 'postgresql.service': '' },
    'postgresql.service.d': { 'site.conf': '' },
  });
  const data = '/var/lib/pgsql/data';
  const rows = [
    ['', '', 'POSTGRES_DATADIR="~postgres/data"', true],
    ['', '', `POSTGRES_DATADIR=${data}/ # moved\r\n`, true],
    ['', '', `#POSTGRES_DATADIR=${data}\nPOSTGRES_DATADIR=/other`, false],
    ['Environment=PGDATA=/other', `Environment=A=1 PGDATA=${data} B=2`, '', true],
    [`Environment=PGDATA=${data}`, 'Environment="PGDATA=/other"', '', false],
  ] as const;
  for (const [unit, dropIn, sysconfig, isFound] of rows) {
    const { files, fileTexts } = createAgentTestHost();
    fileTexts
      .set(`${root}/wants/postgresql.service`, unit)
      .set(`${root}/postgresql.service.d/site.conf`, dropIn)
      .set('/etc/sysconfig/postgresql', sysconfig);
    const world = { files, settings: { data } as PostgresSettings };
    const found = await findEnabledPostgresUnit(world, `${data}/postgresql.conf`, `${root}/wants`);
    t.equal(found !== undefined, isFound, JSON.stringify(dropIn + sysconfig));
  }
});

void t.test('slot names are valid and distinct', (t) => {
  const long = 'n'.repeat(70);
  const names = ['ha_1', 'ha-1', 'ha.1', 'HA_1', `${long}a`, `${long}b`].map(postgresSlotName);
  t.equal(names[0], 'holdfast_ha_1');
  t.equal(new Set(names).size, names.length);
  for (const name of names) t.match(name, /^[a-z0-9_]{1,63}$/);
  t.end();
});

void t.test("slots are bounded, and the operator's are left alone", (t) => {
  const slot = (name: string, more: Partial<PostgresSlot> = {}): PostgresSlot => ({
    ...{ name, isLogical: false, isTemporary: false, pid: null, isLost: false, retainedBytes: 0 },
    ...more,
  });
  const plan = (slots: readonly PostgresSlot[], more: Partial<SlotFacts> = {}): string => {
    const facts = { slots, senders: [], nodes: ['b'], active: ['b'], limitBytes: 100, ...more };
    const { drop, create } = planPostgresSlots(facts);
    return [...drop.map(({ name }) => `drop ${name}`), ...create.map((n) => `create ${n}`)].join();
  };
  t.equal(plan([]), 'create b');
  t.equal(plan([slot('holdfast_b'), slot('theirs', { isLost: true })]), '');
  t.equal(plan([slot('holdfast_b'), slot('holdfast_orders', { isLogical: true })]), '');
  t.equal(plan([slot('holdfast_b', { isLost: true })]), 'drop holdfast_b,create b');
  t.equal(plan([slot('holdfast_b', { retainedBytes: 101 })], { active: [] }), 'drop holdfast_b');
  t.equal(plan([slot('holdfast_b'), slot('holdfast_removed')]), 'drop holdfast_removed');
  const senders = [{ node: 'b', pid: 5 }];
  t.equal(plan([slot('holdfast_b'), slot('theirs', { pid: 5 })], { senders }), 'drop holdfast_b');
  t.end();
});
