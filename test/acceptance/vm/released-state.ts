/** Tests the state directories written by 0.1.0 on machines with the package installed. */
import assert from 'node:assert/strict';
import { copyFileSync, cpSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { TestCluster } from '@holdfast/harness/cluster.js';
import { MACHINE_NAMES, type MachineName } from '@holdfast/harness/machines.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import { readPersistentState, RELEASED } from '../../compatibility/pair.ts';
import { TOKEN_MS, untilClusterRests, untilMachinesMeet } from './cluster.ts';
import type { VirtualLab } from './lab.ts';
import type { PackagedPair } from './packaged-pair.ts';

export async function opensReleasedState(pair: PackagedPair): Promise<void> {
  const { lab } = pair;
  await pair.settled();
  shareReleasedState(lab);
  const onBoth = (command: (name: MachineName) => string): Promise<unknown> =>
    Promise.all(MACHINE_NAMES.map((name) => lab.must(name, command(name))));
  pair.tell('starting the cluster that 0.1.0 left');
  await onBoth((name) => `sh /host/released.sh begin ${name}`);
  try {
    await untilMachinesMeet(lab);
    await untilClusterRests(lab);
    const recorded: unknown = JSON.parse(readFileSync(join(RELEASED, 'state.json'), 'utf8'));
    assert.deepEqual(await readState(lab), recorded);
  } finally {
    await onBoth(() => 'sh /host/released.sh end');
  }
  await pair.settled();
}

function shareReleasedState({ share }: VirtualLab): void {
  const target = join(share, 'released');
  rmSync(target, { recursive: true, force: true });
  cpSync(RELEASED, target, { recursive: true });
  const conf = readFileSync(join(RELEASED, 'corosync.conf'), 'utf8')
    .replaceAll('NET', '10.77.0')
    .replace('token: 1000', `token: ${TOKEN_MS}`);
  writeFileSync(join(target, 'corosync.conf'), conf);
  copyFileSync(join(CHECKOUT, 'test/acceptance/vm/released.sh'), join(share, 'released.sh'));
}

/** Reads the state in the same way as the regular test suite does from local daemons. */
async function readState(lab: VirtualLab): Promise<unknown> {
  const cluster = new TestCluster();
  const { socket } = cluster.node('haone');
  mkdirSync(dirname(socket), { recursive: true });
  try {
    await lab.forwardSocket('haone', '/run/holdfast/holdfast.sock', socket);
    return await readPersistentState({ checkout: CHECKOUT, folder: cluster.directory, cluster });
  } finally {
    await cluster.close();
  }
}
