/**
 * `split-brain-main.js DIR` causes a split brain in a cluster that `--keep` has left running. The cluster and DRBD's
 * fencing each prevent one, so the program disables both, as a careless administrator might, and restores them.
 */
import { spawnSync } from 'node:child_process';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { errorMessage } from '@holdfast/base';
import { connectDrbdDevice, setDrbdFencing } from '@holdfast/drbd-lab';
import { waitForCondition } from '@holdfast/playground';
import { pageCacheDirectory } from './host/lab-host.ts';
import { mountVolume, unmountVolume } from './host/mounts.ts';
import {
  absolutePath,
  demoDirectoryAt,
  type DemoNodeName,
  NODE_NAMES,
  nodeRoots,
  otherNode,
} from './paths.ts';
import { playgroundCommand } from './playground.ts';
import { MOUNT_POINT } from './shop/configuration.ts';
import { LEDGER_FILE } from './shop/receipts.ts';
import { countSales, findPrimary, isVolumeRedundant, readVolumeStatus } from './volume-view.ts';

const LIMIT_MS = 90_000;

const directory = demoDirectoryAt(process.argv[2] ?? '');

function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

function run(program: string, command: string): void {
  const args = command.split(' ');
  const result = spawnSync(playgroundCommand(directory, program), args, {
    encoding: 'utf8',
    timeout: LIMIT_MS,
  });
  if (result.status !== 0)
    throw new Error(`${program} ${command} failed: ${result.error?.message ?? result.stderr}`);
}

function runOn(node: DemoNodeName, command: string): void {
  print(`  ${node}# ${command}`);
  run(node, command);
}

function setFencing(policy: 'dont-care' | 'resource-and-stonith'): void {
  print(`  drbd.conf on both nodes: fencing ${policy};`);
  setDrbdFencing(nodeRoots(directory), policy);
  for (const node of NODE_NAMES) runOn(node, 'drbdadm adjust r0');
}

function recordSaleWithoutTill(node: DemoNodeName): void {
  const root = absolutePath(directory.root(node));
  const device = connectDrbdDevice(root);
  mountVolume(root, device, MOUNT_POINT);
  const sale = `${countSales(directory, node) + 1} only-on-${node}\n`;
  appendFileSync(join(pageCacheDirectory(root), LEDGER_FILE), sale);
  unmountVolume(root, device);
  device.disconnect();
}

async function splitBrain(primary: DemoNodeName): Promise<void> {
  const secondary = otherNode(primary);
  print('Disabling the safeguards:');
  runOn(primary, 'crm --wait configure property maintenance-mode=true');
  try {
    setFencing('dont-care');
    print('Recording a different sale on each disk:');
    runOn(secondary, 'drbdadm disconnect r0');
    runOn(secondary, 'drbdadm primary r0');
    recordSaleWithoutTill(secondary);
    runOn(secondary, 'drbdadm secondary r0');
    run('buy', '1');
  } finally {
    print('Restoring the safeguards and reconnecting:');
    setFencing('resource-and-stonith');
    runOn(primary, 'crm configure property maintenance-mode=false');
  }
  await waitForCondition('DRBD has detected the split brain', LIMIT_MS, () =>
    NODE_NAMES.some((node) => readVolumeStatus(directory, node)?.connection === 'StandAlone'),
  );
  print(`DRBD has detected a split brain. The till is still running on ${primary}.`);
}

try {
  // The user may just have moved the shop or resolved an earlier split brain.
  await waitForCondition(
    'both disks are connected and up to date; see crm volume status',
    LIMIT_MS / 3,
    () => isVolumeRedundant(directory),
  );
  await splitBrain(findPrimary(directory) ?? 'haone');
} catch (cause) {
  process.stderr.write(`split-brain: ${errorMessage(cause)}\n`);
  process.exitCode = 1;
}
