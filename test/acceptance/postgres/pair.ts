/** Two simulated machines with a database that existed before the cluster, and a client that writes to each. */
import { monotonicNow } from '@holdfast/base';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import {
  MACHINE_NAMES,
  machineAddress,
  type MachineName,
  type Machines,
  otherMachine,
} from '@holdfast/harness/machines.js';
import { PSQL_OPTIONS, startWriter, type Writer } from './writer.ts';

export const DATA = '/srv/postgres/main';
const PASSWORD = 'of-a-test';
/** The settings that must be at least as high on a standby as on its primary, with the lowest value to try. */
export const LIMITS = [
  ['max_connections', 50],
  ['max_worker_processes', 4],
  ['max_wal_senders', 5],
  ['max_prepared_transactions', 0],
  ['max_locks_per_transaction', 32],
] as const;
export const WAIT = { timeoutMs: 120_000, intervalMs: 300 } as const;
/** For checks that start the shell. */
const SLOW_WAIT = { ...WAIT, intervalMs: 1000 } as const;
const NUMBERS_PER_WRITER = 1_000_000_000;

export class FaultedPair {
  readonly machines: Machines;
  readonly bindir: string;
  readonly #writers = new Map<MachineName, Writer>();

  constructor(machines: Machines, bindir: string) {
    this.machines = machines;
    this.bindir = bindir;
  }

  /** Both machines have a database with initdb's defaults. That on hatwo has the table, and the operator chooses it. */
  async setUp(): Promise<void> {
    const { machines, bindir } = this;
    for (const name of MACHINE_NAMES) {
      await machines.must(name, 'install -d -o postgres -g postgres /srv/postgres');
      await this.runAsPostgres(
        name,
        `initdb --no-sync --no-locale --auth-local=peer --auth-host=scram-sha-256 -D ${DATA}`,
      );
    }
    await machines.must(
      'hatwo',
      `echo "listen_addresses = '*'" >>${DATA}/postgresql.conf
      printf 'host %s postgres 10.78.0.0/24 scram-sha-256\\n' all replication >>${DATA}/pg_hba.conf`,
    );
    await this.runAsPostgres(
      'hatwo',
      `postgres --single -D ${DATA} postgres <<END\nalter role postgres password '${PASSWORD}'\ncreate table numbers (n bigint)\nEND`,
    );
    const addresses = MACHINE_NAMES.map((name) => `${name}:${machineAddress(name)}`).join(' ');
    await machines.configure(`property stonith-action=off
primitive db ocf:holdfast:postgres params pgdata=${DATA} bindir=${bindir} synchronous=true password=${PASSWORD} addresses="${addresses}" \\
  op start timeout=120s op stop timeout=60s op promote timeout=120s op demote timeout=120s op notify timeout=60s \\
  op monitor interval=2s timeout=30s role=Promoted op monitor interval=3s timeout=30s role=Unpromoted
clone databases db meta promotable=true notify=true`);
    await this.runOfferedCommand(
      'hatwo',
      /keep the database of hatwo.*: (crm_attribute .* complete)/,
    );
    for (const [index, name] of MACHINE_NAMES.entries()) {
      const timing = { pauseMs: 40, timeoutMs: 3000, reconnectMs: 500 };
      const firstNumber = index * NUMBERS_PER_WRITER;
      this.#writers.set(name, startWriter({ psql: this.#psql(name), firstNumber, ...timing }));
    }
  }

  async close(): Promise<void> {
    await Promise.all([...this.#writers.values()].map((writer) => writer.stop()));
  }

  get acknowledged(): readonly number[] {
    return [...this.#writers.values()].flatMap(({ commits }) => commits.map((each) => each.number));
  }

  runAsPostgres(name: MachineName, command: string): Promise<string> {
    return this.machines.must(name, `cd / && runuser -u postgres -- ${this.bindir}/${command}`);
  }

  /** Returns undefined if the statement fails. */
  async sql(name: MachineName, sql: string): Promise<string | undefined> {
    const command = ['timeout', '20', ...this.#psql(name), ...PSQL_OPTIONS, `--command=${sql}`];
    const { code, out } = await runProgram(command);
    return code === 0 ? out.trim() : undefined;
  }

  async status(name: MachineName): Promise<string> {
    return (await this.machines.run(name, 'timeout 20 crm status')).said;
  }

  /** Waits until the section "What Is Wrong" of the status matches. */
  async untilStatusReports(name: MachineName, pattern: RegExp): Promise<RegExpExecArray | null> {
    const match = (status: string): RegExpExecArray | null =>
      pattern.exec(status.split('What Is Wrong')[1] ?? '');
    const what = `the status on ${name} reports ${pattern.source}`;
    const read = (): Promise<string> => this.status(name);
    return match(await eventuallyValue(what, read, (text) => match(text) !== null, SLOW_WAIT));
  }

  async runOfferedCommand(name: MachineName, pattern: RegExp): Promise<void> {
    await this.machines.must(name, (await this.untilStatusReports(name, pattern))?.[1] ?? 'false');
  }

  /** Waits for a commit that is started after this call. */
  async untilCommit(...names: readonly MachineName[]): Promise<void> {
    const from = monotonicNow();
    const hasCommitted = (name: MachineName): boolean =>
      (this.#writers.get(name)?.commits.at(-1)?.startedMs ?? 0) > from;
    await eventually(`a commit on ${names.join(' or ')}`, () => names.some(hasCommitted), {
      timeoutMs: WAIT.timeoutMs,
    });
  }

  async switchOn(name: MachineName): Promise<void> {
    if (await this.machines.hasPower(name)) {
      if (await this.machines.isRunning(name)) return;
      process.stdout.write(`(the simulated machine ${name} has died, and is power-cycled) `);
      await this.machines.cutPower(name);
    }
    // Sockets of the dead machine can keep its cable for minutes.
    await this.machines.runOutside(`ip link delete ${name}`);
    await this.machines.switchOn(name);
  }

  /** Does what an operator would after a fault, and returns the primary once the status is free of warnings. */
  async recover(): Promise<MachineName> {
    let primary: MachineName = 'haone';
    const check = async (): Promise<unknown> => {
      for (const name of MACHINE_NAMES) await this.switchOn(name);
      const found = await this.#findReplicatingPrimary();
      if (found === undefined) return 'no primary has a synchronous standby';
      primary = found;
      if (await this.#hasLowerLimits(otherMachine(primary), primary))
        return 'the standby has not yet restarted with the limits of the primary';
      const status = await this.status(primary);
      if (/\.saved contains commits/.test(status))
        for (const name of MACHINE_NAMES) await this.machines.run(name, `rm -rf ${DATA}.saved`);
      else if (/^Failed Resource Actions/m.test(status))
        await this.machines.run(primary, 'crm resource cleanup');
      else if (!/is reporting a warning \((?!settings-raised)/.test(status))
        return (await this.#isSettled(primary)) || status;
      return status;
    };
    const wait = { ...WAIT, intervalMs: 500 };
    await eventually('the pair replicates again', check, wait);
    await this.untilCommit(primary);
    // The commit may have succeeded only because the primary has just stopped waiting for its standby.
    await eventually('the pair still replicates', check, wait);
    return primary;
  }

  /** Returns the acknowledged numbers that the primary lacks. */
  async findLostCommits(primary: MachineName): Promise<readonly number[]> {
    const { acknowledged } = this;
    const read = (): Promise<string | undefined> => this.sql(primary, 'select n from numbers');
    const rows = await eventuallyValue('the table', read, (text) => text !== undefined, WAIT);
    const present = new Set(rows?.split('\n').map(Number));
    return acknowledged.filter((number) => !present.has(number));
  }

  async #findReplicatingPrimary(): Promise<MachineName | undefined> {
    const sql = "select count(*) from pg_stat_replication where sync_state = 'sync'";
    const counts = await Promise.all(MACHINE_NAMES.map((name) => this.sql(name, sql)));
    return MACHINE_NAMES[counts.indexOf('1')];
  }

  async #hasLowerLimits(standby: MachineName, primary: MachineName): Promise<boolean> {
    const sql = `select ${LIMITS.map(([name]) => `current_setting('${name}')`).join(" || ' ' || ")}`;
    const [own = [], needed = []] = await Promise.all(
      [standby, primary].map(async (name) => (await this.sql(name, sql))?.split(' ').map(Number)),
    );
    return needed.some((value, index) => (own[index] ?? 0) < value);
  }

  async #isSettled(name: MachineName): Promise<boolean> {
    const { said } = await this.machines.run(name, 'timeout 20 crm_resource --wait && cibadmin -Q');
    const count = (pattern: RegExp): number => said.match(pattern)?.length ?? 0;
    return (
      count(/name="postgres-db-data" value="complete"/g) === 2 && count(/name="master-db"/g) === 2
    );
  }

  #psql(name: MachineName): readonly string[] {
    const connection = `host=${machineAddress(name)} user=postgres password=${PASSWORD} dbname=postgres connect_timeout=2`;
    return [...this.machines.enterOutside, `${this.bindir}/psql`, `--dbname=${connection}`];
  }
}
