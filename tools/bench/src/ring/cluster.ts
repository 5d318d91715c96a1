/**
 * The common interface of a benchmarked Holdfast or Corosync cluster, which runs a measurement and returns each
 * node's results.
 */
import type { BenchmarkRun, BenchmarkRunResult } from './orders.ts';

type Product = 'holdfast' | 'corosync';

export type BenchmarkClusterChoice = {
  readonly nodes: number;
  readonly isSealed: boolean;
  /** The Corosync transport. Holdfast ignores it. */
  readonly transport: 'knet' | 'udpu';
};

/** The token rotation rate and related ring statistics. */
export type BenchmarkTokenRotations = {
  readonly perSecond: number;
  readonly retransmitted: number;
  readonly datagramBytes: number;
};

export type BenchmarkCluster = {
  readonly product: Product;
  /** Milliseconds from the start of the first process until all nodes are in one membership. */
  readonly formedMs: number;
  /** Runs one command on each node and returns each node's result. */
  readonly run: (orders: readonly BenchmarkRun[]) => Promise<readonly BenchmarkRunResult[]>;
  /** Measures the token rotations per second over `forMs`. Returns undefined if the product does not report them. */
  readonly rotations: (forMs: number) => Promise<BenchmarkTokenRotations | undefined>;
  /** Returns the total proportional set size of the cluster's processes, in kB. */
  readonly memoryKb: () => number;
  /** Returns the warnings that the nodes reported. */
  readonly remarks: () => readonly string[];
  readonly close: () => Promise<void>;
};

/** Returns the run command for each of `count` nodes. */
export function benchmarkCommandsFor(
  count: number,
  run: Omit<BenchmarkRun, 'kind' | 'role'>,
  roleOf: (id: number) => BenchmarkRun['role'],
): readonly BenchmarkRun[] {
  return Array.from({ length: count }, (_, index) => ({
    kind: 'run' as const,
    ...run,
    role: roleOf(index + 1),
  }));
}
