/** Benchmarks Holdfast alone across node counts, networks, message sizes and encryption settings. */
import type { BenchmarkCluster } from './cluster.ts';
import { MESSAGE_SIZES } from './compare.ts';
import { startBenchmarkedHoldfast } from './holdfast.ts';
import {
  measureThroughput,
  type LatencyQuantiles,
  latencyQuantiles,
  measureLatency,
  waitForIdleBenchmarkHost,
} from './measure.ts';
import {
  benchmarkLoopbackNetwork,
  benchmarkNamespaceNetwork,
  type BenchmarkNetwork,
} from './network.ts';

export type BenchmarkSurveyChoice = {
  readonly nodes: number;
  readonly network: BenchmarkNetwork['kind'];
  readonly isSealed: boolean;
  readonly forMs: number;
};

export type BenchmarkSurvey = BenchmarkSurveyChoice & {
  readonly formedMs: number;
  readonly memoryKb: number;
  /**
   * The token rotation time in milliseconds, measured while one node is flooding the ring because the token is held
   * when the ring is idle.
   */
  readonly rotationMs: number | undefined;
  readonly rates: readonly { readonly size: number; readonly one: number; readonly all: number }[];
  readonly idle: Record<'sender' | 'receiver', LatencyQuantiles>;
  readonly loaded: Record<'sender' | 'receiver', LatencyQuantiles>;
  readonly remarks: readonly string[];
};

export async function runBenchmarkSurvey(choice: BenchmarkSurveyChoice): Promise<BenchmarkSurvey> {
  const { nodes, isSealed } = choice;
  const network =
    choice.network === 'loopback'
      ? benchmarkLoopbackNetwork(nodes)
      : benchmarkNamespaceNetwork(nodes);
  let cluster: BenchmarkCluster | undefined;
  try {
    cluster = await startBenchmarkedHoldfast(network, { nodes, isSealed, transport: 'knet' });
    await waitForIdleBenchmarkHost();
    return await measure(cluster, choice);
  } finally {
    await cluster?.close();
    network.close();
  }
}

async function measure(
  cluster: BenchmarkCluster,
  choice: BenchmarkSurveyChoice,
): Promise<BenchmarkSurvey> {
  const { nodes, forMs } = choice;
  const memoryKb = cluster.memoryKb();
  const latency = async (isLoaded: boolean): Promise<BenchmarkSurvey['idle']> => {
    const { sender, receiver } = await measureLatency(
      cluster,
      { nodes, size: 64, forMs },
      isLoaded,
    );
    return { sender: latencyQuantiles(sender), receiver: latencyQuantiles(receiver) };
  };
  const idle = await latency(false);
  const loaded = await latency(true);
  const rates: { size: number; one: number; all: number }[] = [];
  for (const size of MESSAGE_SIZES) {
    const one = await measureThroughput(cluster, { nodes, size, forMs }, 'one');
    const all = await measureThroughput(cluster, { nodes, size, forMs }, 'all');
    rates.push({ size, one, all });
  }
  const rotationMs = await rotation(cluster, choice);
  const remarks = cluster.remarks();
  const { formedMs } = cluster;
  return { ...choice, formedMs, memoryKb, rotationMs, rates, idle, loaded, remarks };
}

async function rotation(
  cluster: BenchmarkCluster,
  { nodes, forMs }: BenchmarkSurveyChoice,
): Promise<number | undefined> {
  const busy = measureThroughput(cluster, { nodes, size: 64, forMs }, 'one');
  const seen = await cluster.rotations(forMs * 0.8);
  await busy;
  return seen === undefined || seen.perSecond === 0 ? undefined : 1000 / seen.perSecond;
}
