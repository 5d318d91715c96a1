/** The implicit colocations that result from groups, containers and remote connections (A4.6.5 to A4.6.8). */
import { INFINITY, MINUS_INFINITY } from '@holdfast/base';
import {
  type ClusterResource,
  guestConnectionOf,
  hasRemoteNode,
  setAllowedScore,
} from '@holdfast/status';
import { addColocation } from '../constraints/colocations.ts';
import type { Colocation, SchedulerWork } from '../work/work.ts';

/** Returns an implicit colocation, which is mandatory by default. */
export function impliedColocation(
  dependent: ClusterResource,
  primary: ClusterResource,
  more: Partial<Colocation> = {},
): Colocation {
  return {
    kind: 'colocation',
    id: `${dependent.id}-with-${primary.id}`,
    dependent,
    primary,
    dependentRole: undefined,
    primaryRole: undefined,
    score: INFINITY,
    attribute: '#uname',
    hasInfluence: true,
    isExplicit: false,
    ...more,
  };
}

/** Colocates a group member with the previous member (A4.6.5). */
export function colocateMember(
  work: SchedulerWork,
  member: ClusterResource,
  previous: ClusterResource,
): void {
  addColocation(work, impliedColocation(member, previous, { hasInfluence: member.isCritical }));
}

/** Colocates a bundle's IP address with its container (A4.6.8). */
export function colocateAddress(
  work: SchedulerWork,
  ip: ClusterResource,
  container: ClusterResource,
): void {
  addColocation(work, impliedColocation(ip, container));
}

/**
 * Colocates a resource with its launcher (A4.6.6). Returns true if only its location is constrained and no ordering
 * is needed.
 */
export function colocateLaunched(
  work: SchedulerWork,
  resource: ClusterResource,
  launcher: ClusterResource,
): boolean {
  // A guest that was removed from the configuration is still recorded as launched.
  const isGuest = resource.isInternal || resource.isRemovedLaunched;
  if (hasRemoteNode(resource) && isGuest) {
    if (!resource.isNestingAllowed) forbidRemote(launcher);
    const score = resource.isNestingAllowed ? 10_000 : INFINITY;
    addColocation(work, impliedColocation(resource, launcher, { score }));
    return false;
  }
  const connection = hasRemoteNode(launcher) ? launcher : guestConnectionOf(launcher);
  if (connection?.remoteNode !== undefined && !hasRemoteNode(resource)) {
    for (const entry of resource.allowed.values()) {
      if (entry.node !== connection.remoteNode) setAllowedScore(entry, MINUS_INFINITY, 'guest');
    }
    return true;
  }
  addColocation(work, impliedColocation(resource, launcher));
  return false;
}

/**
 * Bans a resource from all remote and guest nodes. A resource that provides or fences a node must not run on such a
 * node (A4.6.7).
 */
export function forbidRemote(resource: ClusterResource): void {
  for (const entry of resource.allowed.values()) {
    if (entry.node.connection === undefined) continue;
    setAllowedScore(entry, MINUS_INFINITY, 'remote-node');
  }
}
