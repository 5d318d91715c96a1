/**
 * Compares Holdfast with Corosync in one run on the same kind of network. The two take turns, so that host load
 * affects both equally.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { BenchmarkCluster } from './cluster.ts';
import { type CorosyncCpgClient, startBenchmarkedCorosync } from './corosync.ts';
import { startBenchmarkedHoldfast } from './holdfast.ts';
import {
  type CorosyncComparison,
  latencyRows,
  type OursAndTheirs,
  type ComparisonRow,
  throughputRow,
} from './figures.ts';
import {
  measureThroughput,
  type LatencyQuantiles,
  latencyQuantiles,
  measureLatency,
  waitForIdleBenchmarkHost,
} from './measure.ts';
import { benchmarkNamespaceNetwork } from './network.ts';

export const MESSAGE_SIZES = [64, 512, 1400, 8000, 64_000];
const NODES = 2;

export type BenchmarkEffort = {
  /** The number of rounds for each product. The median is reported. */
  readonly turns: number;
  readonly forMs: number;
};

/**
 * Measures idle latency and single-sender throughput at every message size, for two nodes in namespaces, with or
 * without encryption.
 *
 * The placement of threads on CPUs stays the same for the lifetime of a process and accounts for a third of the
 * latency, so latency is measured across several restarts of both products.
 */
export async function compareWithCorosync(
  isSealed: boolean,
  client: CorosyncCpgClient,
  effort: BenchmarkEffort,
): Promise<CorosyncComparison> {
  const seen: Latencies = { ours: [], theirs: [] };
  for (let life = 1; life < LIVES; life += 1) {
    await withPair(isSealed, client, async (pair) => {
      await warm(pair, effort);
      await listen(pair, effort, seen);
    });
  }
  return withPair(isSealed, client, async (pair) => {
    await warm(pair, effort);
    await listen(pair, effort, seen);
    const rows = latenciesOf(seen, isSealed);
    for (const size of MESSAGE_SIZES) rows.push(await throughput(pair, isSealed, size, effort));
    const formedMs = { ours: pair.ours.formedMs, theirs: pair.theirs.formedMs };
    const memoryKb = { ours: pair.ours.memoryKb(), theirs: pair.theirs.memoryKb() };
    return { isSealed, rows, formedMs, memoryKb };
  });
}

const LIVES = 3;

/** Runs both clusters, each on its own network, until `use` finishes. */
async function withPair<Result>(
  isSealed: boolean,
  client: CorosyncCpgClient,
  use: (pair: OursAndTheirs<BenchmarkCluster>) => Promise<Result>,
): Promise<Result> {
  const networks = [benchmarkNamespaceNetwork(NODES), benchmarkNamespaceNetwork(NODES)] as const;
  const clusters: BenchmarkCluster[] = [];
  try {
    const choice = { nodes: NODES, isSealed, transport: 'knet' } as const;
    const ours = await startBenchmarkedHoldfast(networks[0], choice);
    clusters.push(ours);
    const theirs = await startBenchmarkedCorosync(networks[1], choice, client);
    clusters.push(theirs);
    return await use({ ours, theirs });
  } finally {
    for (const cluster of clusters) await cluster.close();
    for (const network of networks) network.close();
  }
}

/**
 * Warms up both clusters with a discarded run, so that code is compiled, priorities are assigned and buffers have
 * grown.
 */
async function warm(
  { ours, theirs }: OursAndTheirs<BenchmarkCluster>,
  { forMs }: BenchmarkEffort,
): Promise<void> {
  await waitForIdleBenchmarkHost();
  for (const cluster of [ours, theirs]) {
    await measureThroughput(cluster, { nodes: NODES, size: 1400, forMs }, 'one');
    await measureLatency(cluster, { nodes: NODES, size: 64, forMs: 2 * forMs }, false);
  }
}

type Where = 'sender' | 'receiver';
type Latencies = OursAndTheirs<Record<Where, LatencyQuantiles>[]>;

/**
 * The length of a latency round relative to a normal one. Latency is dominated by CPU wakeup time, which changes from
 * second to second on a shared host. Only short rounds give both products the same conditions.
 */
const SHORT = 0.5;

async function listen(
  { ours, theirs }: OursAndTheirs<BenchmarkCluster>,
  { turns, forMs }: BenchmarkEffort,
  seen: Latencies,
): Promise<void> {
  const what = { nodes: NODES, size: 64, forMs: forMs * SHORT };
  for (let turn = 0; turn < turns / SHORT; turn += 1) {
    seen.ours.push(summed(await measureLatency(ours, what, false)));
    seen.theirs.push(summed(await measureLatency(theirs, what, false)));
  }
}

function summed(
  pings: Awaited<ReturnType<typeof measureLatency>>,
): Record<Where, LatencyQuantiles> {
  return { sender: latencyQuantiles(pings.sender), receiver: latencyQuantiles(pings.receiver) };
}

function latenciesOf({ ours, theirs }: Latencies, isSealed: boolean): ComparisonRow[] {
  return (['sender', 'receiver'] as const).flatMap((where) =>
    latencyRows(where, isSealed, {
      ours: ours.map((each) => each[where]),
      theirs: theirs.map((each) => each[where]),
    }),
  );
}

async function throughput(
  { ours, theirs }: OursAndTheirs<BenchmarkCluster>,
  isSealed: boolean,
  size: number,
  { turns, forMs }: BenchmarkEffort,
): Promise<ComparisonRow> {
  const rates = { ours: [] as number[], theirs: [] as number[] };
  const what = { nodes: NODES, size, forMs };
  for (let turn = 0; turn < turns; turn += 1) {
    rates.ours.push(await measureThroughput(ours, what, 'one'));
    await sleep(100);
    rates.theirs.push(await measureThroughput(theirs, what, 'one'));
    await sleep(100);
  }
  return throughputRow(size, isSealed, rates);
}
