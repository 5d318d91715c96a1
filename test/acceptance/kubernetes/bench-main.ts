/** `npm run bench -- kubernetes`: how long after the API a Pod serves again, with and without the agent. */
import { monotonicNow } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import { CHECK_HELP, recordedRatios, runBenchmark } from '@holdfast/bench';
import { runTool } from '@holdfast/harness/command.js';
import { cutPower } from '@holdfast/harness/kubernetes-hosts.js';
import { firstSuccess, formatSeconds, type Success } from './client.ts';
import { type Kubernetes, untilHealthy, untilServing } from './cluster.ts';
import { checkInvariants } from './invariants.ts';
import { place } from './placement.ts';
import { printProgress, runOnKubernetes } from './program.ts';

const CREDENTIAL = '/etc/holdfast/kubernetes/agent.conf';
const EVICTION_WAIT = { timeoutMs: 15 * 60_000 };

const USAGE = `npm run bench -- kubernetes [--check] [--skip-baseline]

Cuts the power of the node that has etcd, the API address, the elected controllers and a Deployment's
Pod, and keeps it off. Repeats this after removing the agent's credential, so that Kubernetes has to
evict the Pod by itself. The times begin when the API is back, because etcd runs on a mock of DRBD.
Needs root and npm run setup:peers -- --nightly.

  --check          ${CHECK_HELP}
  --skip-baseline  skip the second power cut, which takes more than six minutes
`;

/** Returns the time until the Deployment responds. */
async function measure(cluster: Kubernetes, hasAgent: boolean): Promise<number> {
  const { hosts, client } = cluster;
  await place(cluster, hosts.one);
  // The cluster is not ready without the credential, so it is removed only for the power cut itself. Only the
  // surviving node releases Pods.
  if (!hasAgent) await hosts.two.must(`mv ${CREDENTIAL} ${CREDENTIAL}.removed`);
  printProgress(`cutting the power of haone, ${hasAgent ? 'with' : 'without'} the agent's release`);
  hosts.one.holdBoot();
  await cutPower(hosts, hosts.one);
  const offAt = monotonicNow();
  const timeOf = async (what: string, requests: readonly Success[]): Promise<number> => {
    await eventually(what, () => firstSuccess(requests, offAt) !== undefined, EVICTION_WAIT);
    return firstSuccess(requests, offAt)?.atMs ?? NaN;
  };
  const apiAt = await timeOf('the API accepts a write', client.writes);
  const podMs = (await timeOf("the Deployment's Pod serves", client.pages)) - apiAt;
  printProgress(`  the Deployment's Pod serves ${formatSeconds(podMs)} after the API`);
  if (hasAgent) {
    await untilServing(cluster, hosts.two);
    printProgress(
      `  the StatefulSet's Pod runs as well after ${formatSeconds(monotonicNow() - apiAt)}`,
    );
  } else await hosts.two.must(`mv ${CREDENTIAL}.removed ${CREDENTIAL}`);
  await hosts.one.powerOn();
  await untilHealthy(cluster);
  await checkInvariants(cluster);
  return podMs;
}

await runTool(USAGE, { '--check': 'flag', '--skip-baseline': 'flag' }, (options) => {
  if (options.has('--check') && options.has('--skip-baseline')) {
    process.stderr.write('--check needs the baseline; remove --skip-baseline\n');
    return false;
  }
  const recorded = recordedRatios('kubernetes');
  const check = { recorded, isCheck: options.has('--check'), print: printProgress };
  return runOnKubernetes(async (cluster) => {
    // A violated invariant is thrown, so it is never followed by a second measurement.
    const { isPassed } = await runBenchmark(check, async () => {
      const withAgentMs = await measure(cluster, true);
      const ratios: Record<string, number> = {};
      if (!options.has('--skip-baseline'))
        ratios['pod'] = withAgentMs / (await measure(cluster, false));
      return { ratios };
    });
    return isPassed;
  });
});
