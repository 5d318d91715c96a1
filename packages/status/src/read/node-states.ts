/** Reads the state of each cluster node from the status section (A2.2). */
import { MINUS_INFINITY } from '@holdfast/base';
import { integerPrefix, nodeOption, type CibNodeState, parseBoolean } from '@holdfast/cib';
import { type Cluster, noteStatusRecheck } from '../model/cluster.ts';
import type { ClusterNode } from '../model/node.ts';
import { addFencingFinding } from './fencing.ts';
import { utilizationAmount, describeKnownNode } from './node-entries.ts';
import { REQUESTED_FENCE_REASON } from '../model/fence-reason.ts';

/** Returns the node for a state entry, matched by ID or else by name, or undefined if the node was removed. */
export function nodeOfState(cluster: Cluster, { id, name }: CibNodeState): ClusterNode | undefined {
  return cluster.nodeById.get(id) ?? cluster.nodeByName.get(name.toLowerCase());
}

export function readNodeStates(cluster: Cluster): void {
  for (const state of cluster.cib.status.nodes) {
    const node = nodeOfState(cluster, state);
    if (node === undefined) continue;
    node.state ??= state;
    describeKnownNode(cluster, node);
    if (node.kind === 'member') readState(cluster, node, state);
    else node.isFenced = (integerPrefix(state.nodeFenced ?? '0') ?? 0) !== 0;
  }
}

function readState(cluster: Cluster, node: ClusterNode, state: CibNodeState): void {
  mergeNodeAttributes(node, state);
  node.isUnclean = false;
  node.isSeen = true;
  if (nodeOption(node.attributes, 'standby')) node.isStandby = true;
  if (nodeOption(node.attributes, 'maintenance')) node.isMaintenance = true;
  node.isLeaving = isShutdownRequested(node);
  node.isExpectedUp = !node.isLeaving && state.expected === 'member';
  const presence = { isMember: state.inCluster, isPeer: state.daemonOnline === true };
  if (cluster.options.isFencing) withFencing(cluster, node, state, presence);
  else withoutFencing(cluster, node, state, presence);
  if (!node.isOnline || node.isLeaving) node.score = MINUS_INFINITY;
  const { isQuorate, quorumPolicy } = cluster.options;
  if (node.isOnline && !isQuorate && quorumPolicy === 'fence') {
    addFencingFinding(cluster, node, {
      code: 'no-quorum',
      reason: 'cluster does not have quorum',
    });
  }
}

/** Merges the transient attributes, which take precedence over permanent ones (A1.4.3). */
export function mergeNodeAttributes(node: ClusterNode, state: CibNodeState): void {
  for (const [name, value] of Object.entries(state.transientAttributes)) {
    node.attributes.set(name, value);
  }
  for (const [name, value] of Object.entries(state.transientUtilization ?? {})) {
    if (!node.capacity.has(name)) node.capacity.set(name, utilizationAmount(value));
  }
}

/**
 * Returns true if a shutdown was requested. A remote node can also leave without a request when its connection stops.
 */
export function isShutdownRequested({ attributes }: ClusterNode): boolean {
  const shutdown = attributes.get('shutdown');
  return shutdown !== undefined && shutdown !== '0';
}

type Presence = { readonly isMember: boolean | undefined; readonly isPeer: boolean };

/** Determines whether a node is online when fencing is disabled (A2.2.4). */
function withoutFencing(
  cluster: Cluster,
  node: ClusterNode,
  state: CibNodeState,
  { isMember, isPeer }: Presence,
): void {
  if (isMember !== true) return;
  if (isPeer) {
    node.isOnline = state.join?.toLowerCase() === 'member';
    return;
  }
  if (node.isExpectedUp)
    addFencingFinding(cluster, node, membershipCause('peer is unexpectedly down'));
}

/** Determines whether a node is online when fencing is enabled. The first matching condition applies (A2.2.5). */
function withFencing(
  cluster: Cluster,
  node: ClusterNode,
  state: CibNodeState,
  { isMember, isPeer }: Presence,
): void {
  if (node.isLeaving) {
    node.isOnline = isPeer;
    return;
  }
  if (isMember === undefined) {
    addFencingFinding(cluster, node, membershipCause('peer has not been seen by the cluster'));
    return;
  }
  if (state.join === 'banned') {
    addFencingFinding(cluster, node, membershipCause('peer failed Pacemaker membership criteria'));
  } else if (isTerminating(node)) {
    if (!isMember && !isPeer && state.join === 'down') return;
    addFencingFinding(cluster, node, { code: 'requested', reason: REQUESTED_FENCE_REASON });
  } else {
    judgeUnbidden(cluster, node, state, { isMember, isPeer });
  }
  node.isOnline = isMember;
}

function isTerminating({ attributes }: ClusterNode): boolean {
  const terminate = attributes.get('terminate');
  if (terminate === undefined) return false;
  return parseBoolean(terminate) ?? (integerPrefix(terminate) ?? 0) > 0;
}

function judgeUnbidden(
  cluster: Cluster,
  node: ClusterNode,
  state: CibNodeState,
  { isMember, isPeer }: { readonly isMember: boolean; readonly isPeer: boolean },
): void {
  if (state.expected === undefined || state.expected === 'down') {
    if (isOverdue(cluster, state, isPeer)) {
      addFencingFinding(
        cluster,
        node,
        membershipCause('peer pending timed out on joining the process group'),
      );
    } else if (isMember || isPeer) {
      setPending(node);
    }
  } else if (!isMember) {
    addFencingFinding(
      cluster,
      node,
      membershipCause('peer is no longer part of the cluster'),
      true,
    );
  } else if (!isPeer) {
    addFencingFinding(cluster, node, membershipCause('peer process is no longer available'));
  } else if (state.join === 'pending' || state.join === 'down') {
    setPending(node);
  } else if (state.join?.toLowerCase() !== 'member') {
    addFencingFinding(cluster, node, membershipCause('peer was in an unknown state'));
  }
}

function setPending(node: ClusterNode): void {
  node.isStandby = true;
  node.isPending = true;
}

/** Returns true if the node has been in the ring for longer than `node-pending-timeout` without joining the cluster. */
function isOverdue(
  cluster: Cluster,
  { inClusterSince = 0 }: CibNodeState,
  isPeer: boolean,
): boolean {
  const timeout = cluster.options.nodePendingTimeoutMs / 1000;
  if (timeout <= 0 || inClusterSince <= 0 || isPeer) return false;
  noteStatusRecheck(cluster, inClusterSince + timeout);
  return cluster.now >= inClusterSince + timeout;
}

function membershipCause(reason: string): { readonly code: 'membership'; readonly reason: string } {
  return { code: 'membership', reason };
}
