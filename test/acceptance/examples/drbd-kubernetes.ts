/** Runs real Kubernetes through the recipe and one power cut. */
import { missingKubernetesHosts } from '@holdfast/harness/kubernetes-hosts.js';
import { drillFencing, withKubernetes } from '../kubernetes/cluster.ts';
import { runFault } from '../kubernetes/faults.ts';
import { checkInvariants, lostObjects } from '../kubernetes/invariants.ts';
import { place } from '../kubernetes/placement.ts';
import type { Example } from './example-program.ts';

export const DRBD_KUBERNETES: Example = {
  name: 'drbd-kubernetes',
  about:
    'Real Kubernetes on two nodes, with etcd on a volume; a shared loop device stands in for DRBD',
  missing: missingKubernetesHosts(),
  run: (report) =>
    withKubernetes(report, async (cluster) => {
      const { hosts, client } = cluster;
      await drillFencing(cluster, report);
      report('moving etcd, the API address, the elected controllers and the Pods to haone');
      await place(cluster, hosts.one);
      report('cutting the power of haone until both Pods run on hatwo');
      const { apiMs, deploymentMs } = await runFault(cluster, 'power-cut', hosts.one);
      report('both Pods have moved to hatwo, and haone has rejoined');
      const acknowledged = client.writes.length;
      const lost = await lostObjects(cluster);
      if (lost.length === 0) await checkInvariants(cluster);
      const faults = [
        { fault: 'power cut: the API', outageMs: apiMs },
        { fault: 'power cut: the Deployment', outageMs: deploymentMs },
      ];
      return { faults, acknowledged, lost };
    }),
};
