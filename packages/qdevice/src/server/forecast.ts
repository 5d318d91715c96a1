/** Predicts the arbitrator's vote by running its algorithm. */
import type { QdeviceClientConfig } from '../client/protocol.ts';
import { canYieldVote } from '../client/yielding.ts';
import { lmsAlgorithmOf } from './algorithms.ts';
import { bestFfsplitPartition } from './ffsplit.ts';
import { newQnetdCluster, newQnetdNode, type QnetdNode } from './state.ts';

/**
 * Returns true if `side` would get the vote after a split of the whole cluster in two. Both sides are assumed to reach
 * the arbitrator and to have the same heuristics result, unless they yield.
 */
export function wouldWinArbitration(
  config: QdeviceClientConfig,
  side: readonly number[],
  yielding: readonly number[] = [],
): boolean {
  const { nodes: configured, heartbeatMs, keepsActivePartition } = config;
  const nodes = [side, configured.filter((id) => !side.includes(id))].flatMap((members) => {
    const ringId = { nodeId: Math.min(...members), seq: 1 };
    return members.map((nodeId): QnetdNode => ({
      ...newQnetdNode(nodeId, { nodeId, heartbeatMs, ringId }),
      configured,
      members,
      keepsActivePartition,
      lastDecision: 'ack',
      heuristics: canYieldVote(config) && yielding.includes(nodeId) ? 'fail' : undefined,
    }));
  });
  const cluster = { ...newQnetdCluster(config.clusterName, config), nodes, partition: configured };
  const own = nodes.find(({ members }) => members === side);
  if (own === undefined) return false;
  return config.algorithm === 'ffsplit'
    ? bestFfsplitPartition(cluster).includes(own.nodeId)
    : lmsAlgorithmOf(cluster)(cluster, own, false) === 'ack';
}
