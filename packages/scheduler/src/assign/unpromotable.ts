/**
 * Holdfast's replicating agents withhold the promotion score from a copy that they would refuse to promote. In
 * Pacemaker, a missing score counts as -1, so a preference demotes the healthy primary for a promotion that must fail.
 * For these agents it counts as -INFINITY. The agents cannot set that score themselves, because a node has no
 * transient attributes when it joins.
 */
import { INFINITY, MINUS_INFINITY } from '@holdfast/base';
import {
  type AllowedNodes,
  type ClusterNode,
  type ClusterResource,
  copyStatusAllowedNodes,
  primitivesOf,
  setAllowedScore,
  topAncestorOf,
} from '@holdfast/status';
import type { Colocation } from '../work/work.ts';

export function requiresPromotionScore({ agent }: ClusterResource): boolean {
  return agent?.provider === 'holdfast' && (agent.type === 'postgres' || agent.type === 'volume');
}

export function lacksRequiredScore(part: ClusterResource, { attributes }: ClusterNode): boolean {
  return requiresPromotionScore(part) && !attributes.has(`master-${part.xmlId}`);
}

/**
 * Returns the node scores of `source` as `target` sees them through `via`. A resource that a healthy promoted
 * instance must follow avoids the nodes on which no promotion is possible.
 */
export function scoresSeenThrough(
  via: Colocation,
  source: ClusterResource,
  {
    target,
    isNonNegative = false,
  }: { readonly target: ClusterResource; readonly isNonNegative?: boolean },
): AllowedNodes {
  if (via.dependentRole !== 'Promoted' || via.score < INFINITY || via.dependent !== source)
    return source.allowed;
  // The instances of a clone must keep running next to a replica that is catching up.
  if (!isNonNegative && ['clone', 'bundle'].includes(topAncestorOf(target).variant))
    return source.allowed;
  const promoted = primitivesOf(source).filter(
    (part) =>
      requiresPromotionScore(part) &&
      part.role === 'Promoted' &&
      part.active.some((node) => !lacksRequiredScore(part, node)),
  );
  if (promoted.length === 0) return source.allowed;
  const copy = copyStatusAllowedNodes(source.allowed);
  for (const entry of copy.values())
    if (promoted.some((part) => lacksRequiredScore(part, entry.node)))
      setAllowedScore(entry, MINUS_INFINITY, 'no-promotion-score');
  return copy;
}
