/** Runs the commands of docs/operate/postgres.md on two fresh machines, and takes over a pair from the previous release. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import t, { type Test } from 'tap';
import {
  MACHINE_NAMES,
  MACHINE_WAIT,
  type MachineName,
  type Machines,
  withMachines,
} from '@holdfast/harness/machines.js';
import { builtRelease, LATEST_RELEASE, missingRelease } from '../../compatibility/build-release.ts';
import { askPostgresPair, findPrimary, untilSynchronous } from '../example-postgres/pair.ts';

const ROOT = join(import.meta.dirname, '../../../..');
const MANUAL = readFileSync(join(ROOT, 'docs/operate/postgres.md'), 'utf8');
/** Matches the command line, because the process name depends on the version of Node.js. */
const FIND_DAEMON = "pgrep --full '^node .*(daemon/dist/main|holdfastd)[.]js'";
const OPTIONS = { tokenMs: 3000 };
const skip = missing({ root: true, packages: ['iproute2', 'postgresql'] });

/** Leaves each machine as Debian's package does: with a running, empty database. */
async function installPackage({ must }: Machines): Promise<void> {
  for (const name of MACHINE_NAMES)
    await must(
      name,
      `mount -t tmpfs etc /etc/postgresql && install -d -o postgres -g postgres /var/lib/postgresql &&
      install -d -m 1775 -g postgres /var/log/postgresql && pg_createcluster 15 main --start`,
    );
}

/** Runs every block of the section whose first line names the nodes, and returns the output. */
async function follow({ must }: Machines, heading: string, variables = ''): Promise<string> {
  const section = MANUAL.split(/^##+ /m).find((text) => text.startsWith(`${heading}\n`)) ?? '';
  const blocks = [...section.matchAll(/^```sh\n# on (.+)\n([^`]+)```/gm)];
  if (blocks.length === 0) throw new Error(`the section "${heading}" has no commands`);
  let output = '';
  for (const [, where, commands = ''] of blocks)
    for (const name of MACHINE_NAMES.filter((each) => where === each || where === 'both nodes'))
      output += await must(name, `set -e\n${variables}\n${commands}`);
  return output;
}

async function untilHealthy(machines: Machines): Promise<void> {
  await untilSynchronous(machines);
  const check = async (): Promise<unknown> => {
    const status = await machines.must('haone', 'crm status');
    return !/What Is Wrong|Failed/.test(status) || status;
  };
  await eventually('the status is clean', check, { ...MACHINE_WAIT, intervalMs: 1000 });
}

async function checkSwitchover(t: Test, machines: Machines): Promise<void> {
  await machines.must('haone', 'crm --wait resource move databases hatwo');
  await machines.must('haone', 'crm resource clear databases');
  await untilHealthy(machines);
  t.equal(await findPrimary(machines), 'hatwo');
  t.same(await askPostgresPair(machines, 'select n from orders'), { code: 0, said: '42' });
}

void t.test('a new database', { skip }, async (t) => {
  await withMachines(async (machines) => {
    await installPackage(machines);
    await follow(machines, 'Setting up a new database');
    await untilHealthy(machines);
    await askPostgresPair(machines, 'create table orders as select 42 n');
    await checkSwitchover(t, machines);
  }, OPTIONS);
});

void t.test('an existing database', { skip }, async (t) => {
  await withMachines(async (machines) => {
    const { must } = machines;
    await installPackage(machines);
    await must(
      'haone',
      "cd / && runuser -u postgres -- psql -c 'create table orders as select 42 n'",
    );
    t.notMatch(await follow(machines, 'Using an existing database'), / db\b.*on ha/);
    await untilHealthy(machines);
    await follow(machines, 'Restarting a server', 'PGDATA=/var/lib/postgresql/15/main');
    await untilHealthy(machines);
    t.equal(await findPrimary(machines), 'haone', 'the restart caused no failover');
    const pid = await must('haone', 'head -1 /var/lib/postgresql/15/main/postmaster.pid');
    for (const password of ['other', 'change-this']) {
      await must(
        'haone',
        `cd / && runuser -u postgres -- psql -c "alter role postgres password '${password}'"`,
      );
      await must('haone', `crm --wait resource param db set password ${password}`);
    }
    t.equal(await must('haone', 'head -1 /var/lib/postgresql/15/main/postmaster.pid'), pid);
    await checkSwitchover(t, machines);
    await must('haone', "sed -i '/^host replication/d' /etc/postgresql/15/main/pg_hba.conf");
    t.match(
      await must('haone', 'crm verify'),
      'host replication postgres 10.78.0.2/32 scram-sha-256',
    );
  }, OPTIONS);
});

async function replaceDaemon(machines: Machines, name: MachineName, root: string): Promise<void> {
  await machines.must(
    name,
    `pid=$(${FIND_DAEMON}); kill $pid; while kill -0 $pid 2>&-; do sleep 0.1; done`,
  );
  await machines.must(name, `setsid --fork ${root}/bin/holdfastd --quiet >/dev/null 2>&1`);
  await machines.settled();
}

/** haone returns to the old release. Each node is then the primary during a restart of the resource. */
async function checkMixedPair(t: Test, machines: Machines): Promise<void> {
  const crm = (words: string): Promise<string> => machines.must('hatwo', `crm --wait ${words}`);
  await crm('configure property maintenance-mode=true');
  await replaceDaemon(machines, 'haone', '/media/release');
  await crm('configure property maintenance-mode=false');
  for (const name of ['hatwo', 'haone', 'hatwo'] as const) {
    await crm(`resource move databases ${name}`);
    await untilHealthy(machines);
    t.equal(await findPrimary(machines), name);
    await crm('resource stop databases');
    await crm('resource start databases');
    await untilHealthy(machines);
    t.same(await askPostgresPair(machines, 'select n from orders'), { code: 0, said: '42' });
  }
}

const options = { skip: skip || missingRelease(LATEST_RELEASE) };
void t.test(
  `a pair that runs under ${LATEST_RELEASE.version} is taken over`,
  options,
  async (t) => {
    const built = await builtRelease(LATEST_RELEASE);
    await withMachines(async (machines) => {
      const { must } = machines;
      execFileSync('cp', ['-a', built, join(machines.disk('haone'), '../media/release')]);
      for (const name of MACHINE_NAMES) {
        await must(name, 'chmod 755 /media/release; install -d -o postgres /var/lib/postgresql');
        await replaceDaemon(machines, name, '/media/release');
      }
      await machines.configure(readFileSync(join(ROOT, 'examples/postgres/cluster.crm'), 'utf8'));
      await untilSynchronous(machines);
      t.match(await must('haone', `${FIND_DAEMON} --list-full`), '/media/release/');
      await askPostgresPair(machines, 'create table orders as select 42 n');
      const onBoth = (command: string): Promise<string[]> =>
        Promise.all(MACHINE_NAMES.map((name) => must(name, command)));
      const inodes = (): Promise<string[]> =>
        onBoth('stat -c %i /var/lib/postgresql/main/PG_VERSION');
      const pids = (): Promise<string[]> =>
        onBoth('head -1 /var/lib/postgresql/main/postmaster.pid');
      const before = { inodes: await inodes(), pids: await pids() };
      for (const name of ['hatwo', 'haone'] as const) {
        await must('haone', 'crm --wait configure property maintenance-mode=true');
        await replaceDaemon(machines, name, '/mnt');
        await must('haone', 'crm --wait configure property maintenance-mode=false');
        await untilHealthy(machines);
      }
      const slots = 'select slot_name from pg_replication_slots where active';
      await eventually(
        'the standby uses its slot',
        async () => (await askPostgresPair(machines, slots)).said === 'holdfast_hatwo',
        MACHINE_WAIT,
      );
      t.same(await pids(), before.pids, 'no server was restarted');
      await untilHealthy(machines);
      await checkSwitchover(t, machines);
      await checkMixedPair(t, machines);
      t.same(await inodes(), before.inodes, 'no copy was made');
    }, OPTIONS);
  },
);
