/** The common frame of the acceptance test and the benchmark. */
import { errorMessage } from '@holdfast/base';
import { drillFencing, type Kubernetes, withKubernetes } from './cluster.ts';

export function printProgress(line: string): void {
  process.stdout.write(`[${process.uptime().toFixed(0).padStart(4)} s] ${line}\n`);
}

/** Calls `act` with a cluster whose fencing has been drilled. After an error, prints it and returns false. */
export async function runOnKubernetes(
  act: (cluster: Kubernetes) => Promise<boolean>,
): Promise<boolean> {
  try {
    return await withKubernetes(printProgress, async (cluster) => {
      await drillFencing(cluster, printProgress);
      return act(cluster);
    });
  } catch (cause) {
    process.stderr.write(`FAILED: ${errorMessage(cause)}\n`);
    return false;
  }
}
