/** Presents the resources that have reached their fencing limit to the scheduler. */
import { epochMs, type NodeName } from '@holdfast/base';
import type { Cib } from '@holdfast/cib';
import {
  activeWithoutTicket,
  FENCE_LIMIT_PREFIX,
  FENCE_LIMITS_SUSPENDED,
  type FenceLimitPlacement,
  readClusterStatus,
} from '@holdfast/status';
import { showsOwner } from '../dc/safe-members.ts';
import type { ControllerState } from '../state.ts';
import { type FenceIncident, isLimiting } from './incidents.ts';

type Limits = ReadonlyMap<string, readonly FenceIncident[]>;

/** Returns the incidents of each primitive that has reached its limit. */
export function limitedResources({ fenceIncidents }: ControllerState): Limits {
  const limits = new Map<string, readonly FenceIncident[]>();
  for (const each of fenceIncidents)
    if (each.cause === 'resource' && isLimiting(each))
      limits.set(each.subject, [...(limits.get(each.subject) ?? []), each]);
  return limits;
}

/** Returns the incident for which the node's latest incarnation was fenced or is yet to be fenced, if there is one. */
export function currentResourceIncident(
  { fenceIncidents, replica }: ControllerState,
  name: NodeName,
): FenceIncident | undefined {
  return fenceIncidents
    .filter(
      ({ cause, stage, isRequested }) =>
        cause === 'resource' && (stage !== 'lifted' || isRequested),
    )
    .find(({ node, life }) => node === name && life === replica.incarnations.get(name));
}

export function fencedNodes(incidents: readonly FenceIncident[]): readonly NodeName[] {
  return [...new Set(incidents.map(({ node }) => node))].sort();
}

/** If only one node was fenced, the fault may lie with that node. */
function placementOn(name: NodeName, incidents: readonly FenceIncident[]): FenceLimitPlacement {
  if (incidents.some(({ node, stage }) => node === name && stage === 'final')) return 'banned';
  const nodes = fencedNodes(incidents);
  return nodes.length > 1 || nodes.includes(name) ? 'no-start' : 'allowed';
}

function hasOtherOwner({ status }: Cib, node: NodeName, resource: string): boolean {
  return status.nodes
    .filter(({ name, inCluster }) => name !== node && inCluster === true)
    .some(({ history }) => history.some((each) => each.resource === resource && showsOwner(each)));
}

export function withFenceLimits(state: ControllerState, cib: Cib): Cib {
  const limits = limitedResources(state);
  if (limits.size === 0) return cib;
  const ticketless = nodesThatOweTicket(state, cib, limits);
  const nodes = cib.status.nodes.map((node) => {
    const transientAttributes = { ...node.transientAttributes };
    for (const [resource, incidents] of limits) {
      const placement = placementOn(node.name, incidents);
      transientAttributes[`${FENCE_LIMIT_PREFIX}${resource}`] =
        placement === 'banned' && hasOtherOwner(cib, node.name, resource)
          ? 'owned-elsewhere'
          : placement;
    }
    // An operation counts when it begins, and the one that reaches the limit must still be completed.
    if (ticketless.includes(node.name) || currentResourceIncident(state, node.name) !== undefined)
      transientAttributes[FENCE_LIMITS_SUSPENDED] = 'true';
    return { ...node, transientAttributes };
  });
  return { ...cib, status: { ...cib.status, nodes } };
}

/**
 * Returns the nodes on which a resource that the cluster may have started is active without its ticket. Blocking a
 * resource does not keep another site from starting it, so only fencing is safe there. A resource that has been banned
 * since the node was fenced cannot have been started by the cluster.
 */
function nodesThatOweTicket(state: ControllerState, cib: Cib, limits: Limits): readonly NodeName[] {
  if (!cib.configuration.constraints.some(({ kind }) => kind === 'ticket')) return [];
  const latestMs = Math.max(...state.fenceIncidents.map(({ atMs }) => atMs));
  const cluster = readClusterStatus(cib, epochMs(latestMs));
  return cluster.nodes
    .filter((node) =>
      activeWithoutTicket(cluster, node).some(
        ({ xmlId }) => placementOn(node.name, limits.get(xmlId) ?? []) !== 'banned',
      ),
    )
    .map(({ name }) => name);
}
