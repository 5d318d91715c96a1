/**
 * Measures how long many nodes on this host, one process each, take to form a ring and to recover from losing half of
 * them.
 */
import { totemTimeouts } from '@holdfast/totem';
import {
  killBenchmarkNodes,
  waitForBenchmarkRing,
  startBenchmarkNodes,
  TOKEN_MS,
} from './holdfast.ts';
import { benchmarkNamespaceNetwork } from './network.ts';
import { benchmarkNowUs } from './orders.ts';

const NODES = 16;
/** The nominal time from the start of the first process until the last node is in the ring. */
const FORMED_MS_MAX = 8000;
/** The nominal time for the surviving nodes to form a new ring, in addition to the token and consensus timeouts. */
const AGREED_MS_MAX = 2000;

export type FormationTime = {
  readonly what: string;
  readonly ms: number;
  /** A nominal time that is never checked. It exists because `--json` of earlier releases has this field. */
  readonly atMostMs: number;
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
      const { tokenMs, consensusMs } = totemTimeouts({ tokenMs: TOKEN_MS, nodeCount: NODES });
      const atMostMs = tokenMs + consensusMs + AGREED_MS_MAX;
      return [
        { what: `${NODES} nodes form one ring`, ms: formedMs, atMostMs: FORMED_MS_MAX },
        {
          what: `${half.length} nodes killed at once: the rest form a new ring`,
          ms: survivedMs,
          atMostMs,
        },
      ];
    } finally {
      await close();
    }
  } finally {
    network.close();
  }
}
