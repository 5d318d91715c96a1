/** Runs the Kubernetes datastore on two machines, each with a Kine stand-in in front of a real PostgreSQL server. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { missing } from '@holdfast/base/test/needs.js';
import type { Machines } from '@holdfast/harness/machines.js';
import {
  askPostgresPair,
  findPrimary,
  POSTGRES_DATA,
  untilSynchronous,
  withPostgresPair,
} from '../example-postgres/pair.ts';
import type { Example } from './example-program.ts';
import type { ExampleResult } from './measured-writes.ts';
import { writeThroughFaults } from './pair-client.ts';

const CONFIGURATION = fileURLToPath(
  new URL('../../../../examples/kine/cluster.crm', import.meta.url),
);
/** Path on the machines, where the checkout is mounted at /mnt. */
const STAND_IN = '/mnt/agents/kine/test/kine';
/** Address of the Kine instance on the primary's node. */
const ETCD = { kind: 'etcd', address: '10.78.0.110:2379' } as const;

export const KINE: Example = {
  name: 'kine',
  about: 'The etcd interface of Kubernetes on two nodes, in front of PostgreSQL with a standby',
  missing: missing({ root: true, packages: ['iproute2', 'postgresql'] }),
  run: async (tell) => {
    let result: ExampleResult | undefined;
    await withPostgresPair(async (machines) => {
      const { code, said } = await askPostgresPair(machines, 'create database kubernetes');
      if (code !== 0) throw new Error(`no database can be made: ${said}`);
      const lines = readFileSync(CONFIGURATION, 'utf8');
      // The measuring client runs on another machine.
      const params = `program=${STAND_IN} listen_address=0.0.0.0:2379`;
      await machines.configure(lines.replace(/listen_address=\S+/, params));
      await machines.settled();
      result = await throughFaults(machines, tell);
    });
    if (result === undefined) throw new Error('nothing was measured');
    return result;
  },
};

function throughFaults(
  machines: Machines,
  tell: (progress: string) => void,
): Promise<ExampleResult> {
  return writeThroughFaults(machines, ETCD, async ({ measure }) => {
    const onLeader = async (what: string, command: string): Promise<void> => {
      const leader = await findPrimary(machines);
      tell(`${leader} leads: ${what}`);
      await measure(what, async () => {
        await machines.must(leader, command);
        await untilSynchronous(machines);
      });
    };
    const killProcessIn = (file: string): string =>
      `kill -KILL "$(head -1 ${file} | cut -d ' ' -f 1)"`;
    await onLeader('Kine is killed', killProcessIn('/run/resource-agents/kine-kine.pid'));
    await onLeader('the primary is killed', killProcessIn(`${POSTGRES_DATA}/postmaster.pid`));
    const leader = await findPrimary(machines);
    const what = "the power of the primary's node is cut";
    tell(`${leader} leads: ${what}`);
    await measure(what, async () => {
      await machines.cutPower(leader);
      await untilSynchronous(machines);
    });
  });
}
