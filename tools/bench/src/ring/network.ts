/** The network for benchmarked nodes: either loopback addresses, or one network namespace per node on a bridge. */
import { randomInt } from 'node:crypto';
import { createNamespaceHosts } from '@holdfast/harness/namespaces.js';

export type BenchmarkNetwork = {
  readonly kind: 'loopback' | 'namespaces';
  readonly addresses: readonly string[];
  /** Returns the command prefix that runs a command in the network of node `id`. */
  readonly enter: (id: number) => readonly string[];
  readonly close: () => void;
};

export function benchmarkLoopbackNetwork(count: number): BenchmarkNetwork {
  const net = `127.${randomInt(100, 250)}.${randomInt(1, 250)}`;
  return {
    kind: 'loopback',
    addresses: Array.from({ length: count }, (_, index) => `${net}.${index + 1}`),
    enter: () => [],
    close: () => undefined,
  };
}

/** Creates one namespace per node, all on one bridge with an MTU of 1500. */
export function benchmarkNamespaceNetwork(count: number): BenchmarkNetwork {
  const { addressOf, enter, close } = createNamespaceHosts(count, 1);
  const addresses = Array.from({ length: count }, (_, index) => addressOf(index + 1, 0));
  return { kind: 'namespaces', addresses, enter, close };
}
