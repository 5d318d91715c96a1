/** A replicated database behind a floating address: ocf:holdfast:postgres, or PAF under Pacemaker. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { MACHINE_WAIT } from '@holdfast/harness/machines.js';
import { networkAddress } from '@holdfast/harness/switch-network.js';
import type { BenchmarkedPair } from '../runtime/pair.ts';

export const FOR_POSTGRES = {
  postgresql: '/usr/lib/postgresql',
  'resource-agents-paf': '/usr/lib/ocf/resource.d/heartbeat/pgsqlms',
};

export const DATA = '/var/lib/postgresql/main';
const ADDRESS = networkAddress(110);
export const POSTGRES_CLIENT = [join(import.meta.dirname, 'client-main.js'), ADDRESS];
const OPERATIONS = `op start timeout=120s op stop timeout=60s op promote timeout=120s op demote timeout=120s \\
  op notify timeout=60s op monitor interval=2s timeout=30s role=Promoted op monitor interval=3s timeout=30s role=Unpromoted`;

function bindir(): string {
  return `/usr/lib/postgresql/${Math.max(...readdirSync('/usr/lib/postgresql').map(Number))}/bin`;
}

export function asPostgres(command: string): string {
  return `cd / && runuser -u postgres -- ${bindir()}/${command}`;
}

/** Creates a stopped primary and a stopped standby, as PAF requires. */
export async function createDatabases({ run, machines, product }: BenchmarkedPair): Promise<void> {
  const [first, second] = machines;
  for (const name of machines)
    await run(name, 'install -d -o postgres -g postgres /var/lib/postgresql');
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
export function databaseConfiguration({ product }: BenchmarkedPair): string {
  const common = `clone databases db meta promotable=true notify=true
colocation address-with-primary inf: db-address databases:Promoted
order address-after-promotion Mandatory: databases:promote db-address:start symmetrical=false`;
  if (product === 'holdfast')
    return `primitive db ocf:holdfast:postgres params pgdata=${DATA} synchronous=true ${OPERATIONS}
primitive db-address ocf:holdfast:address params ip=${ADDRESS} op monitor interval=10s
${common}
order address-after-demotion Optional: databases:demote db-address:stop symmetrical=false`;
  return `primitive db ocf:heartbeat:pgsqlms params pgdata=${DATA} bindir=${bindir()} ${OPERATIONS}
primitive db-address ocf:heartbeat:IPaddr2 params ip=${ADDRESS} cidr_netmask=24 op monitor interval=10s
${common}
order address-after-demotion Mandatory: databases:demote db-address:stop symmetrical=false`;
}

/** Waits until the standby is streaming and eligible to take over, then returns the primary. */
export async function untilReplicating(pair: BenchmarkedPair): Promise<string> {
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
