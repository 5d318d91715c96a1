/** Two real daemons that run ocf:holdfast:volume on the simulated DRBD. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { programPath } from '@holdfast/base/test/programs.js';
import { type EndedProgram, runProgram } from '@holdfast/base/test/run-program.js';
import {
  connectDrbdDevice,
  drbdCommandDirectory,
  drbdLogPath,
  drbdMachineCommand,
  installDrbdPair,
  readDrbdNodeStatus,
} from '@holdfast/drbd-lab';
import type { TestCluster } from '@holdfast/harness/cluster.js';
import { waitForMembers } from '@holdfast/harness/membership.js';
import type { TestNode } from '@holdfast/harness/node.js';

const CONFIGURATION = `primitive disk ocf:holdfast:volume params drbd_resource=r0 op monitor interval=2s role=Promoted op monitor interval=3s role=Unpromoted
clone disks disk meta promotable=true notify=true
location prefer-haone disks role=Promoted 100: haone
commit
`;

export function waitForState(node: TestNode, expected: string): Promise<void> {
  return eventually(`${node.name} is ${expected}`, () => {
    const status = readDrbdNodeStatus(node.root);
    const state = `${status?.connection ?? 'down'} ${status?.role ?? ''}`;
    return state === expected || `${state}\n${readFileSync(drbdLogPath(node.root), 'utf8')}`;
  });
}

export function run(node: TestNode, line: string): Promise<EndedProgram> {
  const [program = '', ...args] = line.split(' ');
  return runProgram([join(drbdCommandDirectory(node.root), program), ...args]);
}

export function write(node: TestNode, offset: number, text: string): void {
  const device = connectDrbdDevice(node.root);
  device.write(offset, Buffer.from(text));
  device.disconnect();
}

export function boot(node: TestNode): void {
  const command = drbdMachineCommand(node.root, [process.execPath, programPath('holdfastd')]);
  node.start({ command, isProcessGroup: true });
}

/** Returns when haone is promoted. `fencing` is in crm syntax. */
export async function startVolumePair(
  cluster: TestCluster,
  fencing: string,
  version?: 8 | 9,
): Promise<void> {
  const haone = cluster.node('haone');
  installDrbdPair({
    version,
    nodes: cluster.nodes.map(({ name, root }, index) => ({
      name,
      root,
      address: `${cluster.net}.${index + 1}`,
    })),
  });
  cluster.writeConf();
  for (const node of cluster.nodes) boot(node);
  await waitForMembers(haone, cluster.names);
  const { code, err } = await haone.crm('configure', `${fencing}\n${CONFIGURATION}`);
  if (code !== 0) throw new Error(err);
  await waitForState(haone, 'Connected Primary');
}
