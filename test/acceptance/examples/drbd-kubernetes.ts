/** Runs the DRBD and Kubernetes example on two simulated machines, with stand-ins for both products. */
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { missing } from '@holdfast/base/test/needs.js';
import { homeOf } from '../agents/life.ts';
import { type Machines, otherMachine, withMachines } from '@holdfast/harness/machines.js';
import type { Example } from './example-program.ts';
import type { ExampleResult } from './measured-writes.ts';
import { writeThroughFaults } from './pair-client.ts';

const FOLDER = fileURLToPath(new URL('../../../../examples/drbd-kubernetes', import.meta.url));
/** Path of the stand-ins as seen from the machines. */
const PROGRAMS = '/mnt/examples/drbd-kubernetes/stand-ins';
const ADDRESS = '10.78.0.121:8080';

export const DRBD_KUBERNETES: Example = {
  name: 'drbd-kubernetes',
  about:
    'Two nodes with a replicated disk and a service on it; stand-ins take the place of DRBD and Kubernetes',
  missing: missing({ root: true, packages: ['iproute2'] }),
  run: async () => {
    let result: ExampleResult | undefined;
    const act = async (machines: Machines): Promise<void> => {
      mkdirSync(join(machines.disk('haone'), '../media/drbd/disk'), { recursive: true });
      await machines.configure(readConfiguration());
      await machines.settled();
      result = await throughFaults(machines);
    };
    await withMachines(act, { programs: PROGRAMS });
    if (result === undefined) throw new Error('nothing was measured');
    return result;
  },
};

/**
 * Returns the example's configuration. Resources that have a stand-in are replaced by it; everything else is the same
 * as on real hosts.
 */
function readConfiguration(): string {
  const read = (file: string): readonly string[] =>
    readFileSync(join(FOLDER, file), 'utf8')
      .split('\n')
      .filter((line) => /^\w/.test(line));
  const idOf = (line: string): string => line.split(' ').slice(0, 2).join(' ');
  const standIns = read('stand-ins/resources.crm');
  const ids = new Set(standIns.map(idOf));
  const own = read('cluster.crm').filter((line) => !ids.has(idOf(line)));
  const isConstraint = (line: string): boolean => /^(colocation|order) /.test(line);
  return [
    ...own.filter((line) => !isConstraint(line)),
    ...standIns,
    ...own.filter(isConstraint),
  ].join('\n');
}

function throughFaults(machines: Machines): Promise<ExampleResult> {
  const service = { kind: 'notes', address: ADDRESS } as const;
  return writeThroughFaults(machines, service, async ({ measure }) => {
    const first = await homeOf(machines, 'kubernetes');
    const second = otherMachine(first);
    await measure('the database is moved to the other node', async () => {
      await machines.must(first, `crm resource move database ${second}`);
      await machines.settled();
      await machines.must(first, 'crm resource clear database');
    });
    await measure("its node's power is cut", async () => {
      await machines.cutPower(second);
      await machines.settled();
    });
  });
}
