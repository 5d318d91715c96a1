/** Chooses the node for one primitive after its scores are known (A4.7). */
import { MINUS_INFINITY } from '@holdfast/base';
import {
  addNodeScore,
  addScoreEverywhere,
  type ClusterNode,
  type ClusterResource,
  currentNode,
  decideNextRole,
  isFencingAvailable,
  JOINED_WITHOUT_QUORUM,
  newAllowedNode,
} from '@holdfast/status';
import type { SchedulerWork } from '../work/work.ts';
import { assignNode } from './assign-node.ts';
import { chooseAllowedNode } from './nodes.ts';
import { printAssignmentScores } from './scores.ts';
import { limitByCapacity } from './utilization.ts';

export function chooseNode(
  work: SchedulerWork,
  resource: ClusterResource,
  preferred: ClusterNode | undefined,
  isFinal: boolean,
): void {
  if (resource.nextRole === 'Stopped') {
    addScoreEverywhere(work.cluster, resource, MINUS_INFINITY, 'stopped');
  } else {
    freeze(work, resource);
    avoidLateJoiners(work, resource);
  }
  printAssignmentScores(work, resource);
  choose(work, resource, preferred, isFinal);
}

/** Applies `no-quorum-policy=freeze`: without quorum, no resource is started or promoted (A3.4). */
function freeze({ cluster }: SchedulerWork, resource: ClusterResource): void {
  const { isQuorate, quorumPolicy } = cluster.options;
  if (isQuorate || quorumPolicy !== 'freeze') return;
  decideNextRole(resource, 'no-quorum-freeze');
}

/**
 * Keeps a partition without quorum from starting a resource on a node that has joined it since. The quorate partition may
 * consider that node down, and would then start the resource without fencing the node again.
 */
function avoidLateJoiners({ cluster }: SchedulerWork, resource: ClusterResource): void {
  if (cluster.options.isQuorate || resource.active.length === 0) return;
  for (const node of cluster.nodes) {
    // A resource counts as active wherever its probe has failed, although it may never have run there.
    const isRunning = resource.active.includes(node) && !resource.isFailed;
    if (node.attributes.has(JOINED_WITHOUT_QUORUM) && !isRunning)
      addNodeScore(resource, node, MINUS_INFINITY, 'no-quorum');
  }
}

function choose(
  work: SchedulerWork,
  resource: ClusterResource,
  preferred: ClusterNode | undefined,
  isFinal: boolean,
): void {
  const { cluster } = work;
  if (cluster.options.isFencing && !isFencingAvailable(cluster)) resource.isManaged = false;
  if (!resource.isManaged) {
    decideNextRole(resource, 'unmanaged');
    const node = currentNode(resource);
    // Use the node itself rather than the resource's entry for it, so that later steps see the node's own score.
    const entry = node === undefined ? undefined : newAllowedNode(node);
    assignNode(work, resource, entry, { isFinal: true, isForced: true });
    return;
  }
  if (cluster.options.stopsAll) {
    assignNode(work, resource, undefined, { isFinal: true, isForced: true });
    return;
  }
  const wanted = preferred ?? limitByCapacity(work, resource);
  if (preferred !== undefined) limitByCapacity(work, resource);
  const entry = chooseAllowedNode(cluster, resource, wanted);
  assignNode(work, resource, entry, { isFinal });
}
