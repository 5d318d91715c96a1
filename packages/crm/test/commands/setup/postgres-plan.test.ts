/** Tests the plan of `crm setup postgres` for hosts in various states. */
import { formatSteps } from '../../support/plan-text.js';
import type { PostgresInstance } from '#src/workloads/postgres/instances.js';
import {
  checkPassword,
  isStoredPassword,
  scramVerifier,
} from '#src/workloads/postgres/password.js';
import {
  planPostgres,
  type PostgresFacts,
  type PostgresNodeFacts,
} from '#src/workloads/postgres/plan.js';
import type { SourceServer } from '#src/workloads/postgres/source.js';
import t from 'tap';
import { differencesAfter } from '../../support/finished-setup.js';
import { cibWith, errorsOf, MIB, valueOf } from '../../support/recipe-facts.js';
import { POSTGRES } from '#src/workloads/postgres/workload.js';
import { textsOf, withAnyAnswers } from '#src/recipes/option-texts.js';

const CONFIGURATION = '/etc/postgresql/15/main';
const SERVER: SourceServer = {
  settings: {
    config_file: `${CONFIGURATION}/postgresql.conf`,
    hba_file: `${CONFIGURATION}/pg_hba.conf`,
    ...{ listen_addresses: 'localhost', wal_level: 'minimal', max_wal_senders: '0' },
  },
  ...{ alteredSettings: ['wal_level'], storedPassword: '', sizeBytes: 50 * MIB },
  ...{ files: [], tablespaces: [] },
  contents: { modules: [], unloggedTables: [], unreadable: [] },
};

/** Returns the running, empty cluster that Debian's package creates. */
function instance(node: string, changes: Partial<PostgresInstance> = {}): PostgresInstance {
  return {
    ...{ node, directory: '/pg/15/main', content: 'pristine-database', version: '15' },
    ...{ system: node === 'haone' ? '11' : '22', sizeBytes: 40 * MIB, freeBytes: 900 * MIB },
    ...{ port: 5432, socketDirectory: '/run/pg', isRunning: true, isStandby: false },
    ...{ isMountPoint: false, isManagedByPatroni: false, parent: 'writable' },
    ...{ debianCluster: '15/main', isAutomatic: true, unit: '', isUnitEnabled: false },
    isUnitActive: false,
    ...changes,
  };
}

function nodeFacts(data: PostgresInstance, instances = [data]): PostgresNodeFacts {
  const { node } = data;
  const host = {
    node,
    family: 'debian' as const,
    home: '/pg',
    binaries: new Map(),
    listeningPorts: [5432],
    instances,
    addresses: [],
    hasDebianTools: false,
  };
  return { host, data, address: node === 'haone' ? '192.0.2.1' : '2001:db8::2' };
}

function existing(
  peer: Partial<PostgresInstance> = {},
  server: Partial<SourceServer> = {},
): PostgresFacts {
  const source = instance('haone', { content: 'database' });
  return {
    cib: cibWith(),
    answers: {
      name: 'db',
      address: ['192.0.2.9'],
      synchronous: 'yes',
      password: 'tiger',
      port: '5432',
      data: 'new',
    },
    nodes: [nodeFacts(source), nodeFacts(instance('hatwo', peer))],
    ...{ binaries: '/bin15', port: 5432, server: { ...SERVER, ...server }, stamp: 'T1' },
  };
}

function created(debian: Partial<PostgresInstance> = {}): PostgresFacts {
  const empty = {
    directory: '/pg/db',
    content: 'none',
    debianCluster: '',
    port: undefined,
  } as const;
  const node = (name: string): PostgresNodeFacts =>
    nodeFacts(instance(name, { ...empty, isRunning: false, isAutomatic: false }), [
      instance(name, debian),
    ]);
  return { ...existing(), server: undefined, nodes: [node('haone'), node('hatwo')] };
}

void t.test('an existing database gets the settings and entries that replication needs', (t) => {
  const plan = valueOf(planPostgres(existing()));
  const text = formatSteps(plan.steps);
  t.match(text, `"listen_addresses = '*'" >>${CONFIGURATION}/postgresql.conf`);
  t.match(text, '"wal_level = replica" >>/pg/15/main/postgresql.auto.conf');
  t.match(text, 'host replication postgres 2001:db8::2/128 scram-sha-256');
  t.match(text, 'hatwo: move the empty database in /pg/15/main aside');
  t.match(text, `copy ${CONFIGURATION} from haone`);
  t.same(plan.losses, [], "Debian's empty database needs no confirmation");
  t.notMatch(JSON.stringify(plan), 'tiger', 'the plan does not contain the password');
  t.end();
});

void t.test('the plan lists unlogged tables, and can select strict mode', (t) => {
  const facts = existing(
    {},
    { contents: { ...SERVER.contents, unloggedTables: ['shop.public.carts'] } },
  );
  t.notMatch(formatSteps(valueOf(planPostgres(facts)).steps), 'synchronous_strict');
  const plan = valueOf(
    planPostgres({ ...facts, answers: { ...facts.answers, synchronous: 'strict' } }),
  );
  t.match(plan.warnings.join(), /not replicated.*shop\.public\.carts/);
  t.match(formatSteps(plan.steps), /synchronous=true[^]*synchronous_strict=true/);
  t.end();
});

void t.test('a different database on the other node is a loss, but a standby is kept', (t) => {
  const tokens = (peer: Partial<PostgresInstance>): readonly string[] =>
    valueOf(planPostgres(existing(peer))).losses.map(({ token }) => token);
  t.same(tokens({ content: 'database' }), ['hatwo:postgres:22']);
  t.same(tokens({ content: 'database', isStandby: true }), ['hatwo:postgres:22']);
  t.same(tokens({ content: 'database', system: '11' }), ['hatwo:postgres:11'], 'a diverged copy');
  t.same(tokens({ content: 'files' }), ['hatwo:files:main']);
  t.same(tokens({ content: 'database', system: '11', isStandby: true }), []);
  t.end();
});

void t.test('a new database stops only empty servers on its port', (t) => {
  const text = formatSteps(valueOf(planPostgres(created())).steps);
  t.match(text, /haone: stop the server[^]*hatwo: stop the server[^]*create_on=haone/);
  t.match(
    errorsOf(planPostgres(created({ content: 'database' }))),
    'replicate it with --data haone',
  );
  const elsewhere = planPostgres({ ...created({ content: 'database' }), port: 5433 });
  t.notMatch(formatSteps(valueOf(elsewhere).steps), 'stop the server');
  t.end();
});

void t.test('obstacles on the other node are reported', (t) => {
  const rows = [
    [{ isRunning: false }, /another program listens on port 5432/],
    [{ freeBytes: MIB }, /the copy needs 50 MiB/],
    [{ parent: 'read-only' }, /writable for postgres/],
    [{ isMountPoint: true }, /is a mount point/],
    [{ isManagedByPatroni: true }, /Patroni/],
  ] as const;
  for (const [peer, error] of rows) t.match(errorsOf(planPostgres(existing(peer))), error);
  t.end();
});

void t.test('an existing password is verified and never replaced', (t) => {
  const withStored = (storedPassword: string): ReturnType<typeof planPostgres> =>
    planPostgres(existing({}, { storedPassword }));
  t.match(errorsOf(withStored(scramVerifier('lion'))), 'has a different password');
  t.notMatch(formatSteps(valueOf(withStored(scramVerifier('tiger'))).steps), 'set the password');
  t.match(
    formatSteps(valueOf(withStored('md5cda9364620a05426387c272e85514c4a')).steps),
    '192.0.2.1/32 md5',
  );
  t.end();
});

void t.test('the verifier matches the example of RFC 7677', (t) => {
  const verifier =
    'SCRAM-SHA-256$4096:W22ZaJ0SNY7soEsUEjb6gQ==$WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=:wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU=';
  t.ok(isStoredPassword(verifier, 'pencil'));
  t.notOk(isStoredPassword(verifier, 'pen'));
  for (const password of ['é', ' a', 'a\tb']) t.match(checkPassword(password), 'printable ASCII');
  t.end();
});

void t.test('the options are read back from the finished setup', async (t) => {
  const files = { '/var/lib/pacemaker/lrm/secrets/db/password': 'tiger' };
  for (const [facts, synchronous, other] of [
    [created(), 'yes', 'strict'],
    [existing(), 'strict', 'no'],
    [existing(), 'no', 'yes'],
  ] as const) {
    const answers = { ...facts.answers, synchronous };
    const plan = valueOf(planPostgres({ ...facts, answers }));
    const compare = (changes: Record<string, string>) =>
      differencesAfter(
        POSTGRES,
        plan,
        { ...textsOf(withAnyAnswers(POSTGRES), answers), ...changes },
        { files },
      );
    t.same(await compare({}), {});
    t.same(await compare({ synchronous: other, port: '5433', 'password-file': 'lion' }), {
      synchronous,
      port: '5432',
      'password-file': '(hidden)',
    });
    t.equal(await compare({ name: 'second' }), undefined);
  }
});

void t.test('the address stays until the server has closed its connections', (t) => {
  const text = formatSteps(valueOf(planPostgres(created())).steps).replaceAll(/[\s\\]+/g, ' ');
  t.match(text, 'Mandatory: db-clone:promote db-address:start symmetrical=false');
  t.match(text, 'Optional: db-clone:demote db-address:stop symmetrical=false');
  t.end();
});
