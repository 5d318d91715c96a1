/**
 * Entry point of `npm run bench -- postgres`. Measures the outage that a client sees with ocf:holdfast:postgres, and
 * with PAF under Pacemaker.
 */
import { spawn } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { monotonicNow } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import { MACHINE_WAIT } from '@holdfast/harness/machines.js';
import { networkAddress } from '@holdfast/harness/switch-network.js';
import { COMPARISON_OPTIONS, comparePairs, type PairMeasure } from '../runtime/comparison.ts';
import type { BenchmarkedPair } from '../runtime/pair.ts';
import { median } from '../runtime/targets.ts';
import { runTool } from '@holdfast/harness/command.js';

const REPEATS = 10;
const USAGE = `npm run bench -- postgres [--check] [--rounds N] [--json]

Measures the longest pause between two commits of a client, in ${REPEATS} switchovers and ${REPEATS} kills of the primary.

  --check     exit code 1 if a target is missed
  --rounds N  repeats the whole comparison, and takes the median (default: 3)
  --json      prints a JSON object as the last line
`;

const CLIENT = join(import.meta.dirname, 'client-main.js');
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

/** PAF replicates asynchronously, which gives it a speed advantage; Holdfast waits for its standby. */
function configuration({ product }: BenchmarkedPair): string {
  const common = `clone databases db meta promotable=true notify=true
colocation address-with-primary inf: db-address databases:Promoted`;
  if (product === 'holdfast')
    return `primitive db ocf:holdfast:postgres params pgdata=${DATA} synchronous=true ${OPERATIONS}
primitive db-address ocf:holdfast:address params ip=${ADDRESS} op monitor interval=10s
${common}
order address-after-promotion Mandatory: databases:promote db-address:start`;
  // The standby replicates through the IP address, so the address must remain in place until the demotion has
  // finished.
  return `primitive db ocf:heartbeat:pgsqlms params pgdata=${DATA} bindir=${bindir()} ${OPERATIONS}
primitive db-address ocf:heartbeat:IPaddr2 params ip=${ADDRESS} cidr_netmask=24 op monitor interval=10s
${common}
order address-after-promotion Mandatory: databases:promote db-address:start symmetrical=false
order address-after-demotion Mandatory: databases:demote db-address:stop symmetrical=false`;
}

/** Waits until the standby is streaming and eligible to take over, then returns the primary. */
async function untilReplicating(pair: BenchmarkedPair): Promise<string> {
  const { run, machines } = pair;
  const senders = asPostgres(
    `psql -XAtc "select count(*) from pg_stat_replication where state = 'streaming' and not pg_is_in_recovery()"`,
  );
  const score = (name: string): Promise<string> =>
    run(
      name,
      `crm_attribute -N ${name} -n master-db -l reboot -Gq || crm_attribute -N ${name} -n master-db -l forever -Gq`,
    );
  let [primary] = machines;
  await pair.settled();
  await eventually(
    'the standby is eligible to take over',
    async () => {
      const counts = await Promise.all(machines.map((name) => run(name, senders).catch(String)));
      const scores = await Promise.all(machines.map((name) => score(name).catch(String)));
      primary = machines[Number(counts[0]) === 1 ? 0 : 1];
      const isReady = counts.map(Number).includes(1) && scores.every((each) => Number(each) > 1);
      return isReady || { counts, scores };
    },
    { ...MACHINE_WAIT, intervalMs: 500 },
  );
  await pair.settled();
  return primary;
}

type Commit = { readonly atMs: number; readonly server: string };

async function untilCommit(commits: readonly Commit[]): Promise<void> {
  const from = monotonicNow();
  await eventually('a commit', () => (commits.at(-1)?.atMs ?? 0) > from, MACHINE_WAIT);
}

/** Measures the outage. No other command is run until the client has committed on another server. */
async function measureOutage(
  pair: BenchmarkedPair,
  commits: readonly Commit[],
  fault: (primary: string) => string,
): Promise<number> {
  const primary = await untilReplicating(pair);
  await untilCommit(commits);
  const from = commits.length - 1;
  await pair.run(primary, fault(primary));
  const hasMoved = (): boolean => commits.at(-1)?.server !== commits[from]?.server;
  await eventually('a commit on another server', hasMoved, MACHINE_WAIT);
  await pair.settled();
  await untilCommit(commits);
  const times = commits.slice(from).map(({ atMs }) => atMs);
  await pair.run(primary, 'crm_resource --clear -r databases; crm_resource --cleanup');
  return Math.max(...times.slice(1).map((atMs, at) => atMs - (times[at] ?? atMs))) / 1000;
}

const measure: PairMeasure = async (pair) => {
  await createDatabases(pair);
  await pair.configure(configuration(pair));
  const [program, ...words] = [...pair.enterOutside, process.execPath, CLIENT, ADDRESS];
  const client = spawn(program, words, { stdio: ['pipe', 'pipe', 'inherit'] });
  const commits: Commit[] = [];
  createInterface({ input: client.stdout }).on('line', (line) => {
    const [atMs, server = ''] = line.split(' ');
    commits.push({ atMs: Number(atMs), server });
  });
  const faults = {
    switchover: (primary: string) => `crm_resource --ban --promoted -r databases -N ${primary}`,
    killed: () => `kill -KILL $(head -1 ${DATA}/postmaster.pid)`,
  };
  const figures: Record<string, number> = {};
  try {
    for (const [name, fault] of Object.entries(faults)) {
      const outages: number[] = [];
      while (outages.length < REPEATS) outages.push(await measureOutage(pair, commits, fault));
      process.stderr.write(`    ${name}: ${outages.map((each) => each.toFixed(2)).join(' ')}\n`);
      figures[name] = median(outages);
    }
  } finally {
    client.stdin.end();
  }
  return figures;
};

const TARGET = { measure: 'outage', unit: 's', ratioMax: 0.33 };
const COMPARISON = {
  measures: { outage: measure },
  ofOnePair: [['outage']],
  targets: {
    switchover: { ...TARGET, what: "PostgreSQL switchover, a client's outage" },
    killed: { ...TARGET, what: "PostgreSQL killed, a client's outage" },
  },
  peers: {
    postgresql: '/usr/lib/postgresql',
    'resource-agents-paf': '/usr/lib/ocf/resource.d/heartbeat/pgsqlms',
  },
};

await runTool(USAGE, COMPARISON_OPTIONS, (words) => comparePairs(COMPARISON, words));
