/** Determines the next role of a resource from the facts known about it. */
import {
  type ResourceStatusRole,
  type ClusterResource,
  resourceStatusRoleRank,
  type TaskFailure,
} from './model/resource.ts';
import { resourceStatusTargetRole } from './read/meta-attributes.ts';
import { staysStopped } from './read/on-fail.ts';

/** The facts that affect the next role, in the order in which they become known. */
export type RoleFact =
  /** The status has been read: `target-role`, failures, and remote node shutdown (A1.6.3, A2.6, A2.7). */
  | 'status-read'
  /** The partition has no quorum and `no-quorum-policy=freeze`. Applied before assignment (A3.4). */
  | 'no-quorum-freeze'
  | 'unmanaged'
  /**
   * The resource has no eligible node, or the instance that it depends on is not present on its node (A4.7.2, B4.9.4).
   */
  | 'no-node'
  /** All members of a group have been assigned (A4.8.1). */
  | 'members-assigned'
  /** The promotion decision has been made for an instance of a promotable clone and its children (A4.9.6). */
  | 'promoted'
  | 'not-promoted'
  /** The resource's actions are about to be created (B1.8). */
  | 'all-assigned'
  /** A start or promotion is requested while the partition has no quorum and `no-quorum-policy=demote` (A3.5). */
  | 'no-quorum-demote';

/**
 * Updates the next role for one fact. Facts must be applied in order because each depends on the role determined so
 * far: a resource that must stop is not assigned a node, and only an assigned resource can be promoted.
 */
export function decideNextRole(resource: ClusterResource, fact: RoleFact): void {
  const decided: { nextRole: ResourceStatusRole } = resource;
  decided.nextRole = nextRoleAfter(resource, fact);
}

/**
 * Returns the next role that would result from a fact, without storing the role. This is needed while the status is
 * being read, because a remote node shuts down if its connection must stop.
 */
export function nextRoleAfter(resource: ClusterResource, fact: RoleFact): ResourceStatusRole {
  const { nextRole, role } = resource;
  switch (fact) {
    case 'status-read':
      return resource.remoteNode?.isLeaving === true ? 'Stopped' : roleAskedFor(resource);
    case 'no-quorum-freeze':
      return lowerRole(nextRole, role);
    case 'unmanaged':
      return role;
    case 'no-node':
      return 'Stopped';
    case 'members-assigned':
      return resource.children[0]?.nextRole ?? nextRole;
    case 'promoted':
      return nextRole === 'Unknown' ? 'Promoted' : nextRole;
    case 'not-promoted':
      return hasPlacedPart(resource) ? 'Unpromoted' : 'Stopped';
    case 'all-assigned':
      if (nextRole !== 'Unknown') return nextRole;
      return resource.assigned === undefined ? 'Stopped' : 'Started';
    case 'no-quorum-demote':
      return lowerRole(nextRole, 'Unpromoted');
  }
}

/** Returns the role required by `target-role` or a failure, or `Unknown` if there is none. */
function roleAskedFor(resource: ClusterResource): ResourceStatusRole {
  const target = resourceStatusTargetRole(resource);
  let asked = target ?? 'Unknown';
  for (const { failures, onFail, isAfterSuccess } of resource.unresolvedFailures) {
    // A successful operation cancels any role required by earlier failures.
    if (isAfterSuccess) asked = 'Unknown';
    for (const failure of failures) asked = roleAfterFailure(resource, asked, failure);
    if (staysStopped(resource, onFail)) asked = 'Stopped';
    // `target-role` limits the result for every node.
    if (target !== undefined) asked = asked === 'Unknown' ? target : lowerRole(asked, target);
  }
  return asked;
}

function roleAfterFailure(
  resource: ClusterResource,
  asked: ResourceStatusRole,
  { task, onFail }: TaskFailure,
): ResourceStatusRole {
  if (task === 'demote' && onFail === 'block') return 'Stopped';
  if (staysStopped(resource, onFail)) return higherRole(asked, 'Stopped');
  return task === 'promote' ? higherRole(asked, 'Unpromoted') : asked;
}

function lowerRole(a: ResourceStatusRole, b: ResourceStatusRole): ResourceStatusRole {
  return resourceStatusRoleRank(b) < resourceStatusRoleRank(a) ? b : a;
}

function higherRole(a: ResourceStatusRole, b: ResourceStatusRole): ResourceStatusRole {
  return resourceStatusRoleRank(b) > resourceStatusRoleRank(a) ? b : a;
}

function hasPlacedPart(resource: ClusterResource): boolean {
  return resource.assigned !== undefined || resource.children.some(hasPlacedPart);
}
