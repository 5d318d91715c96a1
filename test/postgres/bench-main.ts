/** `npm run bench:postgres`: a client's outage with ocf:holdfast:postgres, and with PAF under Pacemaker. */
import { readdirSync } from 'node:fs';
import { monotonicNow } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import { MACHINE_WAIT } from '../agents-debian/machines.ts';
import { networkAddress } from '../agents-debian/network.ts';
import { COMPARISON_OPTIONS, comparePairs, type PairMeasure } from '../bench-runtime/comparison.ts';
import type { BenchmarkedPair } from '../bench-runtime/pair.ts';
import { median } from '../bench-runtime/promises.ts';
import { runTool } from '../command.ts';
import { startWriter, type Writer } from './writer.ts';

const REPEATS = 10;
const USAGE = `npm run bench:postgres -- [--check] [--rounds N] [--json]

Measures the longest pause between two commits of a client, in ${REPEATS} switchovers and ${REPEATS} kills of the primary.

  --check     exit code 1 if a target is missed
  --rounds N  repeats the whole comparison, and takes the median (default: 3)
  --json      prints a JSON object as the last line
`;

const DATA = '/var/lib/postgresql/main';
const ADDRESS = networkAddress(110);
const OPERATIONS = `op start timeout=120s op stop timeout=60s op promote timeout=120s op demote timeout=120s \\
  op notify timeout=60s op monitor interval=2s timeout=30s role=Promoted op monitor interval=3s timeout=30s role=Unpromoted`;

function bindir(): string {
  return `/usr/lib/postgresql/${Math.max(...readdirSync('/usr/lib/postgresql').map(Number))}/bin`;
}

function asPostgres(command: string): string {
  return `cd / && runuser -u postgres -- ${bindir()}/${command}`;
}

/** Creates a stopped primary and a stopped standby, as PAF requires. */
async function createDatabases({ run, machines, product }: BenchmarkedPair): Promise<void> {
  const [first, second] = machines;
  for (const name of machines)
    await run(name, 'install -d -o postgres -g postgres /var/lib/postgresql /run/postgresql');
  await run(first, asPostgres(`initdb --no-sync --auth=trust -D ${DATA}`));
  await run(
    first,
    `echo "listen_addresses = '*'" >>${DATA}/postgresql.conf
    printf 'host %s all samenet trust\\n' all replication >>${DATA}/pg_hba.conf
    ${asPostgres(`pg_ctl -D ${DATA} -l ${DATA}.log start`)}
    ${asPostgres(`psql -c 'create table numbers (n bigint)'`)}`,
  );
  await run(second, asPostgres(`pg_basebackup -h ${first} -D ${DATA} -c fast -R`));
  await run(second, asPostgres(`pg_ctl -D ${DATA} -l ${DATA}.log start`));
  for (const name of machines) await run(name, asPostgres(`pg_ctl -D ${DATA} stop`));
  if (product === 'holdfast') return;
  for (const name of machines)
    await run(
      name,
      `echo "primary_conninfo = 'host=${ADDRESS} application_name=${name}'" >${DATA}/postgresql.auto.conf
      sed -i '1i host replication all ${ADDRESS}/32 reject\\nhost replication all ${name} reject' ${DATA}/pg_hba.conf`,
    );
}

/** PAF replicates asynchronously, which is faster for it; Holdfast waits for its standby. */
function configuration({ product }: BenchmarkedPair): string {
  const common = `clone databases db meta promotable=true notify=true
colocation address-with-primary inf: db-address databases:Promoted`;
  if (product === 'holdfast')
    return `primitive db ocf:holdfast:postgres params pgdata=${DATA} synchronous=true ${OPERATIONS}
primitive db-address ocf:holdfast:address params ip=${ADDRESS} op monitor interval=10s
${common}
order address-after-promotion Mandatory: databases:promote db-address:start`;
  // The standby replicates through the address, so it must stay until the demotion has ended.
  return `primitive db ocf:heartbeat:pgsqlms params pgdata=${DATA} bindir=${bindir()} ${OPERATIONS}
primitive db-address ocf:heartbeat:IPaddr2 params ip=${ADDRESS} cidr_netmask=24 op monitor interval=10s
${common}
order address-after-promotion Mandatory: databases:promote db-address:start symmetrical=false
order address-after-demotion Mandatory: databases:demote db-address:stop symmetrical=false`;
}

/** Returns the primary and the standby, once the standby streams and may take over. */
async function untilReplicating(pair: BenchmarkedPair): Promise<readonly [string, string]> {
  const { run, machines } = pair;
  const senders = asPostgres(
    `psql -XAtc "select count(*) from pg_stat_replication where state = 'streaming'"`,
  );
  const score = (name: string): Promise<string> =>
    run(
      name,
      `crm_attribute -N ${name} -n master-db -l reboot -Gq || crm_attribute -N ${name} -n master-db -l forever -Gq`,
    );
  let order = machines;
  await eventually(
    'the standby may take over',
    async () => {
      const counts = await Promise.all(machines.map((name) => run(name, senders).catch(String)));
      const scores = await Promise.all(machines.map((name) => score(name).catch(String)));
      order = Number(counts[0]) === 1 ? machines : [machines[1], machines[0]];
      const isReady = counts.map(Number).includes(1) && scores.every((each) => Number(each) > 1);
      return isReady || { counts, scores };
    },
    { ...MACHINE_WAIT, intervalMs: 500 },
  );
  await pair.settled();
  return order;
}

async function untilCommit({ commits }: Writer): Promise<void> {
  const from = monotonicNow();
  await eventually('a commit', () => (commits.at(-1)?.startedMs ?? 0) > from, MACHINE_WAIT);
}

/** Runs no other command until the client has lost its server and commits again. */
async function measureOutage(
  pair: BenchmarkedPair,
  writer: Writer,
  fault: (standby: string) => string,
): Promise<number> {
  const [primary, standby] = await untilReplicating(pair);
  await untilCommit(writer);
  const from = writer.commits.length - 1;
  await pair.run(primary, fault(standby));
  const hasReconnected = (): boolean =>
    writer.commits
      .slice(from + 1)
      .some(({ number }, at) => number > (writer.commits[from + at]?.number ?? 0) + 1);
  await eventually('the client commits again', hasReconnected, MACHINE_WAIT);
  await pair.settled();
  await untilCommit(writer);
  const times = writer.commits.slice(from).map(({ atMs }) => atMs);
  await pair.run(primary, 'crm_resource --clear -r databases; crm_resource --cleanup');
  return Math.max(...times.slice(1).map((atMs, at) => atMs - (times[at] ?? atMs))) / 1000;
}

const measure: PairMeasure = async (pair) => {
  await createDatabases(pair);
  await pair.configure(configuration(pair));
  const writer = startWriter({
    psql: [...pair.enterOutside, `${bindir()}/psql`, `--dbname=host=${ADDRESS} user=postgres`],
    ...{ firstNumber: 0, pauseMs: 10, timeoutMs: 200, reconnectMs: 30 },
  });
  const faults = {
    switchover: (standby: string) => `crm_resource --move --promoted -r databases -N ${standby}`,
    killed: () => `kill -KILL $(head -1 ${DATA}/postmaster.pid)`,
  };
  const figures: Record<string, number> = {};
  try {
    for (const [name, fault] of Object.entries(faults)) {
      const outages: number[] = [];
      while (outages.length < REPEATS) outages.push(await measureOutage(pair, writer, fault));
      process.stderr.write(`    ${name}: ${outages.map((each) => each.toFixed(2)).join(' ')}\n`);
      figures[name] = median(outages);
    }
  } finally {
    await writer.stop();
  }
  return figures;
};

const TARGET = { measure: 'outage', unit: 's', ratioMax: 0.33 };
const COMPARISON = {
  measures: { outage: measure },
  ofOnePair: [['outage']],
  promises: {
    switchover: { ...TARGET, what: "PostgreSQL switchover, a client's outage" },
    killed: { ...TARGET, what: "PostgreSQL killed, a client's outage" },
  },
  peers: {
    postgresql: '/usr/lib/postgresql',
    'resource-agents-paf': '/usr/lib/ocf/resource.d/heartbeat/pgsqlms',
  },
};

await runTool(USAGE, COMPARISON_OPTIONS, (words) => comparePairs(COMPARISON, words));
