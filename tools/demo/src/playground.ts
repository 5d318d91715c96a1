/** The commands with which a user explores a cluster that `--keep` has left running. */
import { join, relative } from 'node:path';
import { shellLine } from '@holdfast/base';
import { drbdCommandDirectory } from '@holdfast/drbd-lab';
import { OUTLET_PROCESS_MARK } from '@holdfast/lab';
import { writeShellScript } from '@holdfast/playground';
import { HOST_NUMBERS, SERVICE_PORT } from './corosync-conf.ts';
import type { DemoCluster } from './demo-cluster.ts';
import {
  absolutePath,
  CUSTOMER_MAIN,
  DEFAULT_DIRECTORY,
  type DemoDirectory,
  NODE_NAMES,
  PROJECT_DIRECTORY,
  SPLIT_BRAIN_MAIN,
} from './paths.ts';
import { findPrimary } from './volume-view.ts';

export function playgroundCommand(directory: DemoDirectory, name: string): string {
  return absolutePath(join(directory.path, 'bin', name));
}

/** Writes `haone` and `hatwo`, which run a command on that node, and `buy`, `unplug` and `split-brain`. */
export function installPlayground({ folder, net, mark }: DemoCluster): void {
  const write = (name: string, body: string): void => {
    writeShellScript(
      playgroundCommand(folder, name),
      `cd ${shellLine(PROJECT_DIRECTORY)} || exit`,
      body,
    );
  };
  // With the mark, `--stop` also finds the processes that a command leaves running.
  const marked = `${OUTLET_PROCESS_MARK}=${mark}/@shell`;
  for (const node of NODE_NAMES) {
    const commands = shellLine(drbdCommandDirectory(absolutePath(folder.root(node))));
    const root = shellLine(folder.root(node));
    write(
      node,
      `export ${marked} HOLDFAST_ROOT=${root} PATH=${commands}:"$PATH"\n: "\${1:?specify a command, such as: crm status}"\nexec "$@"`,
    );
  }
  const till = `${net.prefix}.${HOST_NUMBERS.service}:${SERVICE_PORT}`;
  write('buy', `exec ${shellLine(process.execPath, CUSTOMER_MAIN, till)} "\${1:-1}"`);
  const unplug = join(import.meta.dirname, 'unplug-main.js');
  write('unplug', `exec ${shellLine(process.execPath, unplug, folder.labControl)} "$@"`);
  write('split-brain', `exec ${shellLine(process.execPath, SPLIT_BRAIN_MAIN, folder.path)}`);
}

/** Returns a path as the user would type it in `shellDirectory`. */
export function displayPath(path: string, shellDirectory: string): string {
  const inside = relative(shellDirectory, path);
  return shellLine(inside.startsWith('..') ? path : inside);
}

/** Returns the instructions. Each indented line is a command that works in `shellDirectory`. */
export function describePlayground(directory: DemoDirectory, shellDirectory: string): string {
  const command = (name: string): string =>
    `  ${displayPath(playgroundCommand(directory, name), shellDirectory)}`;
  const [haone, hatwo] = [command('haone'), command('hatwo')];
  const primary = findPrimary(directory) ?? 'haone';
  const path = absolutePath(directory.path);
  const option = path === DEFAULT_DIRECTORY ? '' : ` --folder ${shellLine(path)}`;
  return `
The cluster is still running. Look at it, and buy three times:
${haone} crm status
${haone} crm explain till
${command('buy')} 3
Cut a node's power; the other node fences it and takes over:
${command('unplug')} ${primary}
Cause a split brain, and resolve it:
${command('split-brain')}
${haone} crm volume status
${haone} crm volume resolve r0 --keep ${primary}
Move the shop, and stop the cluster:
${hatwo} crm node standby ${primary}
${hatwo} crm node online ${primary}
  npm start -- --stop${option}
`;
}
