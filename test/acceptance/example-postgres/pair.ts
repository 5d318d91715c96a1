/** Sets up PostgreSQL on two machines with fencing enabled, as configured in `examples/postgres`. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { eventually } from '@holdfast/base/test/eventually.js';
import { placeOf } from '../agents/life.ts';
import {
  MACHINE_WAIT,
  type Ended,
  MACHINE_NAMES,
  type MachineName,
  type Machines,
  otherMachine,
  withMachines,
} from '@holdfast/harness/machines.js';

const CONFIGURATION = fileURLToPath(
  new URL('../../../../examples/postgres/cluster.crm', import.meta.url),
);
const HOME = '/var/lib/postgresql';
export const POSTGRES_DATA = `${HOME}/main`;
/** Connection string for clients outside the cluster. It uses the floating IP address that follows the primary. */
export const POSTGRES_CONNECTION =
  'host=10.78.0.110 user=postgres password=change-this dbname=postgres connect_timeout=1';

export async function withPostgresPair(act: (machines: Machines) => Promise<void>): Promise<void> {
  await withMachines(async (machines) => {
    for (const name of MACHINE_NAMES)
      await machines.must(name, `install -d -o postgres -g postgres ${HOME}`);
    await machines.configure(readFileSync(CONFIGURATION, 'utf8'));
    await untilSynchronous(machines);
    const { code, said } = await askPostgresPair(machines, 'create table numbers (n bigint)');
    if (code !== 0) throw new Error(`no table can be made: ${said}`);
    await act(machines);
  });
}

export function askPostgresPair({ runOutside }: Machines, sql: string): Promise<Ended> {
  return runOutside(psqlLine(POSTGRES_CONNECTION, sql));
}

/** Queries the server on one machine through its Unix socket. */
export function askPostgresOn(
  { run }: Machines,
  name: MachineName,
  sql: string,
  port = 5432,
): Promise<Ended> {
  return run(name, `cd / && runuser -u postgres -- ${psqlLine(`port=${port}`, sql)}`);
}

function psqlLine(connection: string, sql: string): string {
  const words = '--no-psqlrc --tuples-only --no-align --quiet --set=ON_ERROR_STOP=1';
  return `psql ${words} --dbname="${connection}" --command="${sql}"`;
}

export async function readNumbers(answer: Promise<Ended>): Promise<readonly number[]> {
  const { code, said } = await answer;
  if (code !== 0) throw new Error(`the numbers cannot be read: ${said}`);
  return parseNumbers(said);
}

export function parseNumbers(text: string): readonly number[] {
  return text.split('\n').flatMap((line) => (line === '' ? [] : [Number(line)]));
}

export async function findPrimary(machines: Machines): Promise<MachineName> {
  for (const from of MACHINE_NAMES) {
    const { promoted } = await placeOf(machines, 'databases', from);
    const found = MACHINE_NAMES.find((name) => promoted.join() === name);
    if (found !== undefined) return found;
  }
  throw new Error('no instance is promoted');
}

/** Waits until both nodes are members, the cluster is idle, and replication is synchronous. */
export async function untilSynchronous(machines: Machines): Promise<void> {
  await machines.settled();
  await eventually(
    'both have every commit',
    async () => {
      const states = await Promise.all(
        MACHINE_NAMES.map(async (name) => {
          const query = `crm_attribute --node ${name} --name postgres-db-data --lifetime forever --query --quiet`;
          return (await machines.run('haone', query)).said;
        }),
      );
      return states.every((state) => state === 'complete') || states.join(' and ');
    },
    MACHINE_WAIT,
  );
  await machines.settled();
}

export { otherMachine };
