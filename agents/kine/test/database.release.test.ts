/** Tests the agent and the Kine mock against a real PostgreSQL server. */
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import t, { type Test } from 'tap';
import { createEtcdKey, readEtcdKeys } from './etcd-client.js';

const MAIN = fileURLToPath(new URL('../dist/main.js', import.meta.url));
const KINE = fileURLToPath(new URL('../test/kine', import.meta.url));
const PATIENT = { limitMs: 120_000 };
const options = { skip: missing({ root: true, packages: ['postgresql'] }) };

const HBA = `local all postgres,ghost trust
local all kine,guest scram-sha-256
`;

class Database {
  readonly directory = mkdtempSync(join(tmpdir(), 'hf-kine-'));

  constructor(t: Test) {
    const { directory } = this;
    chmodSync(directory, 0o777);
    this.#run('initdb', '--no-sync', '--locale=C', '--encoding=UTF8', 'data');
    writeFileSync(join(directory, 'data/pg_hba.conf'), HBA);
    this.#run('pg_ctl', '-D', 'data', '-l', 'log', '-o', `-h '' -k ${directory}`, 'start');
    t.teardown(() => {
      for (const name of ['one', 'two']) this.agent('stop', name);
      this.#run('pg_ctl', '-D', 'data', '-m', 'immediate', 'stop');
      rmSync(directory, { recursive: true, force: true });
    });
    this.sql("create user kine createdb password 'secret'; create user guest password 'secret'");
  }

  sql(statement: string): string {
    return this.#run('psql', '-XAt', '-h', this.directory, '-c', statement).trim();
  }

  endpoint(user: string, database = 'kubernetes', port = 5432): string {
    return `postgres://${user}@/${database}?host=${this.directory}&port=${port}`;
  }

  address(name: string): string {
    return `unix://${this.directory}/${name}.sock`;
  }

  agent(task: string, name: string, more: Readonly<Record<string, string>> = {}) {
    const parameters = {
      ...{ endpoint: this.endpoint('kine'), password: 'secret', program: KINE },
      ...{ listen_address: this.address(name), log_file: join(this.directory, `${name}.log`) },
      ...{ CRM_meta_clone_max: '2', ...more },
    };
    const env: NodeJS.ProcessEnv = {
      ...process.env,
      HA_RSCTMP: this.directory,
      OCF_RESOURCE_INSTANCE: name,
    };
    for (const [key, value] of Object.entries(parameters)) env[`OCF_RESKEY_${key}`] = value;
    const { status, stderr } = spawnSync(process.execPath, [MAIN, task], { env, encoding: 'utf8' });
    return { status, stderr };
  }

  /** Makes commits wait for a standby that does not exist, or releases them. */
  async holdCommits(isHeld: boolean): Promise<void> {
    const names = isHeld ? 'absent' : '';
    await this.#sqlInBurst(`alter system set synchronous_standby_names = '${names}'`);
    await this.#sqlInBurst('select pg_reload_conf()');
    await eventually(
      'the setting is active',
      async () => (await this.#sqlInBurst('show synchronous_standby_names')) === names,
    );
    // The checkpointer publishes the setting to the other processes.
    await this.#sqlInBurst('checkpoint');
  }

  /** Waits for a slot: until they are rejected, other users' connections occupy even the reserved ones. */
  async #sqlInBurst(statement: string): Promise<string> {
    let output = '';
    await eventually('the server accepts a connection', () => {
      try {
        output = this.sql(statement);
        return true;
      } catch (cause) {
        if (String(cause).includes('too many clients')) return false;
        throw cause;
      }
    });
    return output;
  }

  #run(program: string, ...args: readonly string[]): string {
    const path = `/usr/lib/postgresql/${readdirSync('/usr/lib/postgresql')[0] ?? ''}/bin/${program}`;
    return execFileSync('runuser', ['-u', 'postgres', '--', path, ...args], {
      cwd: this.directory,
      encoding: 'utf8',
    });
  }
}

void t.test('a failed start names its cause', options, async (t) => {
  const database = new Database(t);
  const silent = createServer((socket) => socket.destroy());
  // The agent runs synchronously, so this server accepts no connection meanwhile.
  await new Promise<void>((resolve) => silent.listen(`${database.directory}/.s.PGSQL.2`, resolve));
  t.teardown(() => silent.close());
  for (const [given, stderr] of [
    [{ password: 'wrong-secret' }, /password authentication failed for user "kine"; check/],
    [{ endpoint: database.endpoint('ghost') }, /role "ghost" does not exist/],
    [{ endpoint: database.endpoint('other') }, /no pg_hba.conf entry.*allow this node/],
    [{ endpoint: database.endpoint('guest') }, /database "kubernetes" does not exist; create it/],
    [{ endpoint: database.endpoint('guest', 'postgres') }, /may not create tables/],
    [{ endpoint: database.endpoint('kine', 'kubernetes', 1) }, /PGSQL.1.*check the endpoint/],
    [{ endpoint: database.endpoint('kine', 'kubernetes', 2) }, /database: no response within/],
  ] as const) {
    const started = database.agent('start', 'one', { ...given, CRM_meta_timeout: '17000' });
    t.match(started, { status: 1, stderr });
    t.notMatch(started.stderr, /secret/);
    const stopped = database.agent('stop', 'one', given);
    t.equal(stopped.status, 0);
    t.notMatch(stopped.stderr, /did not exit within/);
    t.equal(database.agent('monitor', 'one', given).status, 7);
  }
});

void t.test('300 simultaneous creates succeed on two instances', options, async (t) => {
  const database = new Database(t);
  const waiting = "select count(*) from pg_stat_activity where wait_event = 'SyncRep'";
  for (const [options, isLimited] of [
    ['', true],
    ['--datastore-max-open-connections=0', false],
  ] as const) {
    for (const name of ['one', 'two']) {
      const { status, stderr } = database.agent('start', name, { options });
      t.equal(status, 0);
      t.equal(stderr.includes('the database allows 97'), !isLimited);
    }
    await database.holdCommits(true);
    let failures = 0;
    const creates = Array.from({ length: isLimited ? 300 : 110 }, (_, index) => {
      const address = database.address(index % 2 === 0 ? 'one' : 'two');
      const pair = { key: `/${isLimited}/${index}`, value: 'x' };
      return createEtcdKey(address, pair, PATIENT).catch(() => (failures += 1));
    });
    await eventually(
      'the pools are full',
      () => failures > 0 || (isLimited && database.sql(waiting) === '60'),
      { timeoutMs: PATIENT.limitMs, intervalMs: 500 },
    );
    await database.holdCommits(false);
    await Promise.all(creates);
    t.equal(failures === 0, isLimited, `${failures} creates failed`);
    for (const name of ['one', 'two']) database.agent('stop', name);
  }
  database.sql('alter role kine connection limit 40');
  t.match(database.agent('start', 'one'), { status: 0, stderr: /the database allows 40/ });
});

void t.test(
  'a create that timed out can be read although no standby has it',
  options,
  async (t) => {
    const database = new Database(t);
    const address = database.address('one');
    t.equal(database.agent('start', 'one').status, 0);
    await database.holdCommits(true);
    const pair = { key: '/registry/a', value: 'x' };
    await t.rejects(createEtcdKey(address, pair, { limitMs: 5000 }), /no response/);
    await eventually(
      'the key is visible',
      async () => (await readEtcdKeys(address, '/registry/', PATIENT)).length === 1,
    );
    t.equal(
      await createEtcdKey(address, pair, PATIENT),
      false,
      'a retry finds that the key exists',
    );
  },
);
