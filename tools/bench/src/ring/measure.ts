/** Computes throughput and latency statistics from the nodes' results. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type BenchmarkCluster, benchmarkCommandsFor } from './cluster.ts';
import type { BenchmarkRun, BenchmarkRunResult } from './orders.ts';

/** Returns the ordered messages per second on the slowest node. */
export function messageRate(seen: readonly BenchmarkRunResult[]): number {
  const rates = seen.map(({ count, firstUs, lastUs }) =>
    count < 2 ? 0 : (count - 1) / ((lastUs - firstUs) / 1e6),
  );
  return Math.min(...rates);
}

/** Returns the quantile at `share`, or NaN if `numbers` is empty. */
export function benchmarkQuantile(numbers: readonly number[], share: number): number {
  const sorted = [...numbers].sort((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? NaN;
}

export function benchmarkMedian(numbers: readonly number[]): number {
  return benchmarkQuantile(numbers, 0.5);
}

export type LatencyQuantiles = {
  readonly p50: number;
  readonly p99: number;
  readonly p999: number;
};

export function latencyQuantiles(numbers: readonly number[]): LatencyQuantiles {
  return {
    p50: benchmarkQuantile(numbers, 0.5),
    p99: benchmarkQuantile(numbers, 0.99),
    p999: benchmarkQuantile(numbers, 0.999),
  };
}

type Flood = { readonly nodes: number; readonly size: number; readonly forMs: number };

/** Measures throughput while one node or all nodes send at full speed. */
export async function measureThroughput(
  cluster: BenchmarkCluster,
  { nodes, size, forMs }: Flood,
  who: 'one' | 'all',
): Promise<number> {
  const roleOf = (id: number): BenchmarkRun['role'] =>
    who === 'all' || id === 1 ? 'flood' : 'idle';
  return messageRate(await cluster.run(benchmarkCommandsFor(nodes, { size, forMs }, roleOf)));
}

type Pings = { readonly sender: readonly number[]; readonly receiver: readonly number[] };

/**
 * Measures latency while node 1 sends a small message every millisecond. If `isLoaded` is true, the last node sends
 * at full speed in the meantime.
 */
export async function measureLatency(
  cluster: BenchmarkCluster,
  { nodes, size, forMs }: Flood,
  isLoaded: boolean,
): Promise<Pings> {
  const roleOf = (id: number): BenchmarkRun['role'] =>
    id === 1 ? 'ping' : isLoaded && id === nodes ? 'flood' : 'idle';
  const seen = await cluster.run(benchmarkCommandsFor(nodes, { size, forMs }, roleOf));
  const sender = seen[0]?.own ?? [];
  const receiver = seen.slice(1).flatMap(({ others }) => others);
  return { sender, receiver };
}

/** Waits for newly started processes to settle and for the ring thread to get its priority. */
export function waitForIdleBenchmarkHost(): Promise<void> {
  return sleep(5000);
}
