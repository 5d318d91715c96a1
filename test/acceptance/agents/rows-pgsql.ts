/** Tests heartbeat:pgsql in two setups: a single server on a shared disk, and a primary with a standby. */
import { eventually } from '@holdfast/base/test/eventually.js';
import type { Row } from '../row.ts';
import { failCount, liveThrough, placeOf } from './life.ts';
import {
  MACHINE_WAIT,
  type MachineName,
  type Machines,
  machineAddress,
  otherMachine,
  withMachines,
} from '@holdfast/harness/machines.js';
import { createDatabase, POSTGRES_HOME, postgresParameters, queryPostgres } from './postgres.ts';

const ADDRESS = '10.78.0.110';
const DATA = `${POSTGRES_HOME}/data`;

export const ROWS: readonly Row[] = [
  {
    number: 5,
    name: 'pgsql: one server, its data on a shared disk',
    run: () => withMachines(plain),
  },
  {
    number: 6,
    name: 'pgsql: streaming replication, and an address that follows the primary',
    run: () => withMachines(replicated),
  },
];

async function plain(machines: Machines): Promise<void> {
  const data = '/media/postgresql/data';
  for (const name of ['haone', 'hatwo'] as const)
    await machines.must(name, `install -d -o postgres -g postgres ${POSTGRES_HOME}/archive`);
  await createDatabase(machines, 'haone', data);
  await liveThrough(machines, {
    id: 'db',
    lines: `primitive db ocf:heartbeat:pgsql params ${await postgresParameters(machines, data)} \\
  op start timeout=120s op stop timeout=120s op monitor interval=2s timeout=30s`,
    works: async (on) => {
      const answer = await queryPostgres(machines, machineAddress(on), 'select 1');
      return answer === '1';
    },
    breakIt: (on) => machines.must(on, `kill -KILL $(head -1 ${data}/postmaster.pid)`),
  });
}

/** Returns a typical configuration of the agent for replication. */
async function replication(machines: Machines): Promise<string> {
  return `primitive pgsql ocf:heartbeat:pgsql \\
  params ${await postgresParameters(machines, DATA)} tmpdir=${POSTGRES_HOME}/tmp \\
    rep_mode=sync node_list="haone hatwo" master_ip=${ADDRESS} restart_on_promote=true \\
    restore_command="cp ${POSTGRES_HOME}/archive/%f %p" \\
    primary_conninfo_opt="keepalives_idle=60 keepalives_interval=5 keepalives_count=5" \\
  op start timeout=60s interval=0s on-fail=restart \\
  op monitor timeout=60s interval=4s on-fail=restart \\
  op monitor timeout=60s interval=3s on-fail=restart role=Master \\
  op promote timeout=60s interval=0s on-fail=restart \\
  op demote timeout=60s interval=0s on-fail=stop \\
  op stop timeout=60s interval=0s on-fail=block \\
  op notify timeout=60s interval=0s
ms ms-pgsql pgsql meta master-max=1 master-node-max=1 clone-max=2 clone-node-max=1 notify=true
primitive vip ocf:heartbeat:IPaddr2 params ip=${ADDRESS} cidr_netmask=24 op monitor interval=5s
colocation vip-with-primary inf: vip ms-pgsql:Master
order promote-before-vip 0: ms-pgsql:promote vip:start symmetrical=false
order demote-before-vip 0: ms-pgsql:demote vip:stop symmetrical=false`;
}

async function replicated(machines: Machines): Promise<void> {
  const numbers = (sql: string): Promise<string | undefined> =>
    queryPostgres(machines, ADDRESS, sql);
  let rows = 0;
  /** Inserts a row and checks that no acknowledged write has been lost. */
  const writes = async (when: string): Promise<void> => {
    await eventually(
      `a client can write ${when}`,
      async () => {
        const answer = await numbers(`insert into n values (${rows + 1})`);
        return answer !== undefined;
      },
      MACHINE_WAIT,
    );
    rows += 1;
    const count = await numbers('select count(*) from n');
    if (count !== String(rows)) throw new Error(`${count ?? 'no'} of ${rows} rows ${when}`);
  };

  await machines.must('haone', 'crm node standby hatwo');
  await createDatabase(machines, 'haone', DATA);
  await makeFolders(machines, 'haone');
  await machines.configure(await replication(machines));
  await primaryIs(machines, 'haone', 'PRI');
  await eventually(
    'the primary answers at the address',
    async () => {
      return (await numbers('create table n (n int)')) !== undefined;
    },
    MACHINE_WAIT,
  );
  await writes('alone');

  await copyFrom(machines, 'hatwo');
  await machines.must('haone', 'crm node online hatwo');
  await standbyIs(machines, 'hatwo');
  await writes('with a standby');

  // Kill the primary's processes. The standby takes over, and the old primary waits for manual recovery.
  await machines.must('haone', `kill -KILL $(head -1 ${DATA}/postmaster.pid)`);
  await primaryIs(machines, 'hatwo', 'PRI');
  await writes('after the primary was killed');
  await comesBack(machines, 'haone');
  await writes('when the killed one is a standby');

  // Cut the power of the new primary.
  await machines.cutPower('hatwo');
  await primaryIs(machines, 'haone', 'PRI');
  await writes('after a power cut');
  await comesBack(machines, 'hatwo');
  await writes('when that machine is back');

  await machines.must('haone', 'crm resource move ms-pgsql hatwo');
  await primaryIs(machines, 'hatwo', 'PRI');
  await writes('after a move');
  await machines.must('haone', 'crm resource clear ms-pgsql');
}

async function makeFolders(machines: Machines, on: MachineName): Promise<void> {
  await machines.must(
    on,
    `install -d -o postgres -g postgres ${POSTGRES_HOME} ${POSTGRES_HOME}/archive ${POSTGRES_HOME}/tmp`,
  );
}

/** Takes a new base backup from the primary, as is required after every loss of a primary. */
async function copyFrom(machines: Machines, to: MachineName): Promise<void> {
  await makeFolders(machines, to);
  await machines.must(
    to,
    `cd / && rm -rf ${DATA} ${POSTGRES_HOME}/tmp/PGSQL.lock ${POSTGRES_HOME}/archive/* &&
runuser -u postgres -- pg_basebackup --host=${ADDRESS} --username=postgres --pgdata=${DATA} --wal-method=stream --checkpoint=fast`,
  );
}

/**
 * Restores a failed primary as a standby. The agent leaves a lock file on that node and refuses to start until an
 * administrator intervenes.
 */
async function comesBack(machines: Machines, name: MachineName): Promise<void> {
  await eventually(
    `pgsql has failed on ${name}`,
    async () => {
      return (await failCount(machines, 'pgsql', name)) > 0;
    },
    MACHINE_WAIT,
  );
  await machines.settled();
  await copyFrom(machines, name);
  await machines.must(name, 'crm resource cleanup ms-pgsql');
  await standbyIs(machines, name);
}

async function primaryIs(machines: Machines, name: MachineName, status: string): Promise<void> {
  await eventually(
    `the primary is ${name}, with the address`,
    async () => {
      const { promoted } = await placeOf(machines, 'ms-pgsql', name);
      const { on } = await placeOf(machines, 'vip', name);
      const said = await statusOf(machines, name, name);
      return (
        (promoted.join() === name && on.join() === name && said === status) ||
        `${promoted.join() || 'nobody'} is promoted, ${on.join() || 'nobody'} has the address, pgsql-status is ${said}`
      );
    },
    MACHINE_WAIT,
  );
}

async function standbyIs(machines: Machines, name: MachineName): Promise<void> {
  await eventually(
    `${name} is a synchronous standby`,
    async () => {
      const said = await statusOf(machines, name, otherMachine(name));
      return said === 'HS:sync' || `pgsql-status is ${said}`;
    },
    MACHINE_WAIT,
  );
  await machines.settled();
}

async function statusOf(machines: Machines, name: MachineName, from: MachineName): Promise<string> {
  const query = `crm_attribute --node ${name} --name pgsql-status --lifetime reboot --query --quiet`;
  return (await machines.run(from, query)).said;
}
