/** `npm run accept -- kubernetes`: real Kubernetes from the recipe, under a series of faults. */
import { COUNT, runTool } from '@holdfast/harness/command.js';
import { formatSeconds } from './client.ts';
import type { Kubernetes } from './cluster.ts';
import { type FaultKind, FAULTS, runFault } from './faults.ts';
import { checkInvariants, proveOverlapDetector } from './invariants.ts';
import { place, type Role, ROLES } from './placement.ts';
import { printProgress, runOnKubernetes } from './program.ts';

const FAULTS_DEFAULT = 20;
const KINDS = Object.keys(FAULTS) as FaultKind[];
/** The roles that the failing host has in addition to the Pods. Each round of all kinds uses the next entry. */
const LAYOUTS: readonly (readonly Role[])[] = [
  ROLES,
  ['etcd'],
  ['API address', 'leaders'],
  ['etcd', 'API address'],
  [],
];

const USAGE = `npm run accept -- kubernetes [--faults N | --once] [--kind KIND]...

Runs crm setup kubernetes with real kubeadm on two hosts, and injects faults. A shared loop device
stands in for DRBD. Needs root and npm run setup:peers -- --nightly.

  --faults N   the number of faults (default: ${FAULTS_DEFAULT})
  --once       inject each kind of fault once
  --kind KIND  use only these kinds, in this order (default: all):
               ${KINDS.join(', ')}

The exit code is 1 if an acknowledged object is lost, the watch misses one, the StatefulSet's Pod
runs twice, or the cluster does not recover by itself.
`;

async function runFaults(
  cluster: Kubernetes,
  kinds: readonly FaultKind[],
  count: number,
): Promise<void> {
  const { hosts, client } = cluster;
  for (let round = 0, done = 0; done < count; round += 1) {
    const roles = LAYOUTS[round % LAYOUTS.length] ?? ROLES;
    for (const [index, kind] of kinds.slice(0, count - done).entries()) {
      const host = (round + index) % 2 === 0 ? hosts.one : hosts.two;
      done += 1;
      printProgress(`${done}/${count} ${kind}; ${host.name} has: ${['Pods', ...roles].join(', ')}`);
      await place(cluster, host, roles);
      const { apiMs, deploymentMs } = await runFault(cluster, kind, host);
      await checkInvariants(cluster);
      printProgress(
        `  passed; outage of the API ${formatSeconds(apiMs)}, of the Deployment ${formatSeconds(deploymentMs)}`,
      );
    }
  }
  printProgress(
    `0 of ${client.writes.length} acknowledged objects lost; the watch missed none (relists: ${client.relists}); the StatefulSet's Pod never ran twice`,
  );
}

const OPTIONS = { '--faults': COUNT, '--once': 'flag', '--kind': { oneOf: KINDS } } as const;

await runTool(USAGE, OPTIONS, (options) =>
  runOnKubernetes(async (cluster) => {
    const kinds = options.has('--kind') ? (options.texts('--kind') as FaultKind[]) : KINDS;
    const usual = options.has('--once') ? kinds.length : FAULTS_DEFAULT;
    await runFaults(cluster, kinds, options.number('--faults') ?? usual);
    await proveOverlapDetector(cluster);
    printProgress('control passed: after a deliberately wrong taint, the test detected two Pods');
    return true;
  }),
);
