/** Creates nodes and checks their availability (A4.0.4). */
import { UNPROBED_MEMBER } from '@holdfast/cib';
import type { NodeName } from '@holdfast/base';
import type { ClusterNode } from './node-and-resource.ts';

export type { ClusterNode, NodeFenceCause } from './node-and-resource.ts';

/** Returns true if the node can run resources (A4.0.4). */
export function hasAvailableNodeStatus(node: ClusterNode): boolean {
  return (
    node.isOnline && !node.isLeaving && !node.isUnclean && !node.isStandby && !node.isMaintenance
  );
}

export function newClusterNode(id: string, name: NodeName, kind: ClusterNode['kind']): ClusterNode {
  return {
    id,
    name,
    kind,
    isInBundle: false,
    attributes: new Map(),
    capacity: new Map(),
    score: 0,
    discovery: 'always',
    state: undefined,
    isOnline: false,
    isUnclean: false,
    isPending: false,
    isStandby: false,
    isStandbyOnFail: false,
    isMaintenance: false,
    isLeaving: false,
    isExpectedUp: false,
    isSeen: false,
    needsReset: false,
    isFenced: false,
    hadMaintenance: false,
    isDc: false,
    isProbed: true,
    isHistoryRead: false,
    priority: 0,
    running: [],
    assignedCount: 0,
    connection: undefined,
    isExplained: false,
    fenceCause: undefined,
  };
}

/**
 * The attribute by which the controller marks a member that has joined since the partition last had quorum. The quorate
 * partition may consider such a node down.
 */
export const JOINED_WITHOUT_QUORUM = '#joined-without-quorum';

export function isUnprobedMember({ attributes }: ClusterNode): boolean {
  return attributes.has(UNPROBED_MEMBER);
}
