/** Builds and formats the arbitrator's status. */
import {
  type QnetdClusterView,
  type QnetdNodeView,
  qnetdView,
  type QnetdState,
} from '@holdfast/qdevice';

type NodeStatus = QnetdNodeView & { readonly address: string };

export type ArbiterClusterStatus = Omit<QnetdClusterView, 'nodes'> & {
  readonly nodes: readonly NodeStatus[];
};

export type ArbiterStatus = { readonly clusters: readonly ArbiterClusterStatus[] };

export function arbiterStatus(
  state: QnetdState,
  addressOf: (client: number) => string,
): ArbiterStatus {
  const clusters = qnetdView(state).map((cluster) => ({
    ...cluster,
    nodes: cluster.nodes.map((node) => ({ ...node, address: addressOf(node.client) })),
  }));
  return { clusters };
}

const TLS_TEXTS = { off: 'no', on: 'yes', verified: 'yes, with a cluster certificate' };

export function formatStatus({ clusters }: ArbiterStatus): string {
  if (clusters.length === 0) return 'No cluster is connected.\n';
  return clusters.map(formatCluster).join('\n');
}

function formatCluster(cluster: ArbiterClusterStatus): string {
  const { name, algorithm, tieBreaker, keepsActivePartition, nodes, oldVotes } = cluster;
  const half = tieBreaker.mode === 'node' ? `node ${tieBreaker.nodeId}` : `${tieBreaker.mode} node`;
  const rows: [string, string][] = [
    ['Algorithm', algorithm],
    ['Tie-breaker', keepsActivePartition ? `the active partition, then the ${half}` : half],
    ...(oldVotes.length > 0
      ? [['Lost, may hold a vote', `nodes ${oldVotes.join(', ')}`] satisfies [string, string]]
      : []),
  ];
  return [`Cluster ${name}`, ...formatRows(rows, 2), ...nodes.flatMap(formatNode), ''].join('\n');
}

function formatNode(node: NodeStatus): readonly string[] {
  const { configured, heartbeatMs, heuristics, members, ringId, tls, vote } = node;
  const rows: [string, string][] = [
    ['Address', node.address],
    ['Vote', vote],
    ['Partition members', members.join(', ')],
    ['Configured nodes', configured.join(', ')],
    ['Ring', `${ringId.nodeId}.${ringId.seq.toString(16)}`],
    ['Heuristics', heuristics],
    ['Heartbeat', `${heartbeatMs} ms`],
    ['TLS', TLS_TEXTS[tls]],
  ];
  return [`  Node ${node.nodeId}`, ...formatRows(rows, 4)];
}

function formatRows(rows: readonly (readonly [string, string])[], indent: number): string[] {
  return rows.map(([name, value]) => `${' '.repeat(indent)}${`${name}:`.padEnd(27)}${value}`);
}
