/** The arbitrator's state for status output. */
import type {
  QdeviceAlgorithm,
  QdeviceHeuristics,
  QdeviceRingId,
  QdeviceTieBreaker,
  QdeviceVote,
} from '../wire/values.ts';
import type { QnetdCluster, QnetdState } from './state.ts';

export type QnetdNodeView = {
  readonly nodeId: number;
  readonly client: number;
  readonly heartbeatMs: number;
  readonly tls: 'off' | 'on' | 'verified';
  readonly ringId: QdeviceRingId;
  readonly configured: readonly number[];
  readonly members: readonly number[];
  readonly heuristics: QdeviceHeuristics | 'none';
  readonly vote: QdeviceVote | 'none';
};

export type QnetdClusterView = {
  readonly name: string;
  readonly algorithm: QdeviceAlgorithm;
  readonly tieBreaker: QdeviceTieBreaker;
  readonly keepsActivePartition: boolean;
  readonly nodes: readonly QnetdNodeView[];
  /** Disconnected nodes that may still be counting an earlier vote. */
  readonly oldVotes: readonly number[];
};

export function qnetdView(state: QnetdState): readonly QnetdClusterView[] {
  return [...state.clusters.values()]
    .map((cluster) => clusterView(state, cluster))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

function clusterView(state: QnetdState, cluster: QnetdCluster): QnetdClusterView {
  const { name, algorithm, tieBreaker, nodes, oldVotes } = cluster;
  return {
    name,
    algorithm,
    tieBreaker,
    keepsActivePartition: nodes.length > 0 && nodes.every((node) => node.keepsActivePartition),
    nodes: nodes
      .map((node): QnetdNodeView => {
        const connection = state.connections.get(node.client);
        const isVerified = connection?.isVerified === true;
        return {
          nodeId: node.nodeId,
          client: node.client,
          heartbeatMs: node.heartbeatMs,
          tls: connection?.tls !== 'on' ? 'off' : isVerified ? 'verified' : 'on',
          ringId: node.ringId,
          configured: node.configured ?? [],
          members: node.members ?? [],
          heuristics: node.heuristics ?? 'none',
          vote: node.lastVote ?? 'none',
        };
      })
      .sort((a, b) => a.nodeId - b.nodeId),
    oldVotes: [...oldVotes.keys()],
  };
}
