/**
 * Measures how long many nodes on this host, one process each, take to form a ring and to recover from losing half of
 * them.
 */
import { killBenchmarkNodes, waitForBenchmarkRing, startBenchmarkNodes } from './holdfast.ts';
import { benchmarkNamespaceNetwork } from './network.ts';
import { benchmarkNowUs } from './orders.ts';

const NODES = 16;

export type FormationTime = {
  readonly what: string;
  readonly ms: number;
};

/** Measures both times for a large cluster. The half that is killed includes the ring's representative. */
export async function measureManyNodes(): Promise<readonly FormationTime[]> {
  const network = benchmarkNamespaceNetwork(NODES);
  try {
    const { nodes, formedMs, close } = await startBenchmarkNodes(network, {
      nodes: NODES,
      isSealed: true,
    });
    try {
      const half = nodes.slice(0, NODES / 2);
      const rest = nodes.slice(NODES / 2);
      const killedUs = benchmarkNowUs();
      await killBenchmarkNodes(half);
      const survivedMs = await waitForBenchmarkRing(rest, killedUs);
      return [
        { what: `${NODES} nodes form one ring`, ms: formedMs },
        { what: `${half.length} nodes killed at once: the rest form a new ring`, ms: survivedMs },
      ];
    } finally {
      await close();
    }
  } finally {
    network.close();
  }
}
