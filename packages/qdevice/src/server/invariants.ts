/** The invariants of the arbitrator. */
import { InvariantError } from '@holdfast/base';
import { hasIdentity } from './cluster-identity.ts';
import type { QnetdInput } from './protocol.ts';
import type { QnetdCluster, QnetdState } from './state.ts';

/**
 * Checks the invariants that no client or record file can violate. The server runs this check after every step. Only
 * the cluster that `input` belongs to is checked, so that the cost does not depend on the number of clusters.
 */
export function checkArbitratorRuntimeInvariants(state: QnetdState, input: QnetdInput): void {
  checkStoredVersion(state);
  const name = 'client' in input ? state.connections.get(input.client)?.clusterName : undefined;
  const cluster = name === undefined ? undefined : state.clusters.get(name);
  if (cluster !== undefined) checkConnectedNodes(state, cluster);
}

/** Checks all invariants of the arbitrator. */
export function checkArbitratorInvariants(state: QnetdState): void {
  checkStoredVersion(state);
  for (const cluster of state.clusters.values()) {
    checkConnectedNodes(state, cluster);
    checkHolders(cluster);
    checkReservations(cluster);
  }
}

function checkStoredVersion({ storedVersion, version }: QnetdState): void {
  if (storedVersion > version)
    throw new InvariantError(
      `the stored records are not newer than those in memory: version ${storedVersion} stored, ${version} in memory`,
    );
}

function checkConnectedNodes({ connections }: QnetdState, cluster: QnetdCluster): void {
  for (const node of cluster.nodes) {
    if (connections.get(node.client)?.node !== node)
      throw new InvariantError(
        `only connected nodes take part in a decision: node ${node.nodeId} of cluster "${cluster.name}"`,
      );
    if (cluster.algorithm === 'ffsplit' && node.lastDecision === 'ack')
      checkHolder(cluster, node.nodeId);
  }
}

/** As in corosync-qnetd, `2nodelms` and `lms` for nodes without an identity reassign the vote without revoking it. */
function checkHolders(cluster: QnetdCluster): void {
  for (const node of cluster.nodes) {
    const isRevokedFirst = cluster.algorithm === 'lms' && hasIdentity(cluster, node);
    if (node.holdsContestedVote || (isRevokedFirst && node.lastDecision === 'ack'))
      checkHolder(cluster, node.nodeId);
  }
}

function checkHolder({ name, partition }: QnetdCluster, nodeId: number): void {
  if (!partition.includes(nodeId))
    throw new InvariantError(
      `the vote is granted to at most one partition: node ${nodeId} of cluster "${name}" holds it outside of partition ${partition.join(', ')}`,
    );
}

function checkReservations(cluster: QnetdCluster): void {
  const { name, partition, reserved, endingReservations } = cluster;
  for (const nodeId of [...reserved, ...endingReservations.keys()])
    if (!partition.includes(nodeId))
      throw new InvariantError(
        `a reserved vote is not granted to another partition: node ${nodeId} of cluster "${name}" has a reservation outside of partition ${partition.join(', ')}`,
      );
}
