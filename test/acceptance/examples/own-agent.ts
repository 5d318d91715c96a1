/** Runs a third-party agent on two machines. It is built, installed and configured as described in its README. */
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { missing } from '@holdfast/base/test/needs.js';
import { homeOf } from '../agents/life.ts';
import {
  MACHINE_NAMES,
  type Machines,
  otherMachine,
  withMachines,
} from '@holdfast/harness/machines.js';
import type { Example } from './example-program.ts';
import type { ExampleResult } from './measured-writes.ts';
import { writeThroughFaults } from './pair-client.ts';

const ROOT = fileURLToPath(new URL('../../../../', import.meta.url));
const PROJECT = join(ROOT, 'examples/own-agent');
const ADDRESS = '10.78.0.120';

export const OWN_AGENT: Example = {
  name: 'own-agent',
  about: 'An agent of your own on two nodes with a disk that both reach',
  missing: missing({ root: true, packages: ['iproute2'] }),
  run: async () => {
    let result: ExampleResult | undefined;
    await withMachines(async (machines) => {
      installAgent(machines);
      await machines.configure(readFileSync(join(PROJECT, 'cluster.crm'), 'utf8'));
      await machines.settled();
      result = await throughFaults(machines);
    });
    if (result === undefined) throw new Error('nothing was measured');
    return result;
  },
};

/**
 * Builds the agent as `npm run build` does, into the directory on each machine where `npm install --global` would put
 * it.
 */
function installAgent(machines: Machines): void {
  for (const name of MACHINE_NAMES) {
    const folder = join(machines.disk(name), 'packages/notes');
    mkdirSync(folder, { recursive: true });
    copyFileSync(join(PROJECT, 'package.json'), join(folder, 'package.json'));
    const tsc = join(ROOT, 'node_modules/typescript/bin/tsc');
    const words = [tsc, '--project', PROJECT, '--outDir', folder];
    const { status, stdout } = spawnSync(process.execPath, words, { encoding: 'utf8' });
    if (status !== 0) throw new Error(`the agent cannot be built: ${stdout}`);
  }
}

function throughFaults(machines: Machines): Promise<ExampleResult> {
  const service = { kind: 'notes', address: `${ADDRESS}:8080` } as const;
  return writeThroughFaults(machines, service, async ({ measure }) => {
    const first = await homeOf(machines, 'notes');
    await measure('its process is killed', async () => {
      const pid = await machines.must(
        first,
        'cut -d " " -f 1 /run/resource-agents/notes-notes.pid',
      );
      await machines.must(first, `kill -KILL ${pid}`);
      await machines.settled();
    });
    const second = otherMachine(first);
    await measure('it is moved to the other node', async () => {
      await machines.must(first, `crm resource move notes-service ${second}`);
      await machines.settled();
      await machines.must(first, 'crm resource clear notes-service');
    });
    await measure("its node's power is cut", async () => {
      await machines.cutPower(second);
      await machines.settled();
    });
  });
}
