/** The dashboards of a cluster that `--keep` has left running. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { errorMessage } from '@holdfast/base';
import { OUTLET_PROCESS_MARK } from '@holdfast/lab';
import { HOST_NUMBERS } from './corosync-conf.ts';
import type { DemoCluster } from './demo-cluster.ts';
import { CRM_MAIN, type DemoNodeName, otherNode, PROJECT_DIRECTORY } from './paths.ts';
import { findPrimary } from './volume-view.ts';

/** Starts a node's web process, and returns a read-only link that stays valid when the node restarts. */
async function startDashboard(
  { folder, net, mark }: DemoCluster,
  node: DemoNodeName,
): Promise<string> {
  // The mark lets `--stop` find the process.
  const env = { ...process.env, [OUTLET_PROCESS_MARK]: `${mark}/web` };
  const web = (...words: readonly string[]) =>
    promisify(execFile)(
      process.execPath,
      [CRM_MAIN, '--root', folder.root(node), 'web', ...words],
      { cwd: PROJECT_DIRECTORY, env },
    );
  const address = `${net.prefix}.${HOST_NUMBERS[node]}`;
  await web('enable', '--address', address, '--metrics-address', address);
  return (await web('login', '--screen', 'demo')).stdout.trim();
}

/** Starts both dashboards, and returns the instructions. The first is on the node that would take over the shop. */
export async function openDashboards(cluster: DemoCluster): Promise<string> {
  const primary = findPrimary(cluster.folder) ?? 'haone';
  const start = async (node: DemoNodeName): Promise<string> =>
    `${node}: ${await startDashboard(cluster, node)}\n`;
  try {
    const links = await Promise.all([otherNode(primary), primary].map(start));
    return `\nWatch the cluster in a browser (accept the self-signed certificate):\n${links.join('')}`;
  } catch (cause) {
    return `\nThe dashboard did not start: ${errorMessage(cause)}\n`;
  }
}
