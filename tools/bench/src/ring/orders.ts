/**
 * The commands that the benchmark process sends to a node, and the responses. Times are in µs on the host's monotonic
 * clock.
 */

/** The command for one run, which specifies what the node sends and for how long. Every node receives one. */
export type BenchmarkRun = {
  readonly kind: 'run';
  /** The message size in bytes, at least 16. */
  readonly size: number;
  readonly forMs: number;
  /**
   * `flood` sends as fast as the ring accepts messages, `ping` sends one message per millisecond, and `idle` sends
   * nothing.
   */
  readonly role: 'flood' | 'ping' | 'idle';
};

export type BenchmarkOrder = BenchmarkRun | { readonly kind: 'status' } | { readonly kind: 'end' };

/** One node's measurements for a run. */
export type BenchmarkRunResult = {
  readonly kind: 'seen';
  /** The number of flood messages delivered between `firstUs` and `lastUs`. */
  readonly count: number;
  readonly firstUs: number;
  readonly lastUs: number;
  /**
   * The latency of each ping in microseconds, from the sender's call to local delivery. `own` holds this node's pings
   * and `others` the rest.
   */
  readonly own: readonly number[];
  readonly others: readonly number[];
};

export type BenchmarkNodeStatus = {
  readonly kind: 'status';
  readonly rotations: number;
  readonly atUs: number;
  readonly retransmitted: number;
  readonly priority: string;
  readonly datagramBytes: number;
};

export type BenchmarkNodeAnswer =
  | { readonly kind: 'member'; readonly count: number; readonly atUs: number }
  | BenchmarkRunResult
  | BenchmarkNodeStatus
  | { readonly kind: 'trouble'; readonly text: string };

export const PING_MARK = 1;
export const FLOOD_MARK = 2;

export function benchmarkNowUs(): number {
  return Number(process.hrtime.bigint()) / 1000;
}
