/** Explains which instances of a promotable clone are promoted and how their promotion scores add up. */
import { MINUS_INFINITY, type NodeName } from '@holdfast/base';
import type { Cluster, ClusterNode, ClusterResource } from '@holdfast/status';
import { singleNodeOf } from '../assign/matching.ts';
import { highestPromotionRoleOf } from '../assign/roles.ts';
import type { DecisionCause } from './cause.ts';
import { promotedPlacesOf } from './place.ts';
import { type ExplainedTerm, explainedTerms } from './score-terms.ts';

export type RoleStanding = {
  readonly node: NodeName;
  readonly wasPromoted: boolean;
  readonly isPromoted: boolean;
  /** The instance with the highest score is promoted first. A negative score prevents promotion. */
  readonly score: number;
  readonly terms: readonly ExplainedTerm[];
  /** Reasons why the instance is not promoted, other than a higher score on another node. */
  readonly barriers: readonly DecisionCause[];
};

export function roleStandingsOf(cluster: Cluster, clone: ClusterResource): readonly RoleStanding[] {
  if (!clone.isPromotable) return [];
  // If a node has several instances, the instance with the highest score represents the node.
  const promoted = new Set(promotedPlacesOf(clone));
  const seen = new Set<ClusterNode>();
  return clone.children
    .toSorted((a, b) => b.promotionPriority - a.promotionPriority)
    .flatMap((instance) => {
      const node = singleNodeOf(instance, false);
      if (node === undefined || seen.has(node)) return [];
      seen.add(node);
      const { promotionPriority: score, promotionTerms } = instance;
      const terms = explainedTerms({ cluster, resource: instance, node }, promotionTerms);
      const wasPromoted = highestPromotionRoleOf(instance) === 'Promoted';
      const isPromoted = promoted.has(node.name);
      return [{ node: node.name, wasPromoted, isPromoted, score, terms, barriers: [] }];
    });
}

/** Returns true if the instance is eligible for promotion but a promoted instance has an equal or higher score. */
export function isOutscored({ score }: RoleStanding, roles: readonly RoleStanding[]): boolean {
  return score >= 0 && roles.some((each) => each.isPromoted && each.score >= score);
}

/** Returns the causes that forbid promotion or, if there are none, those that lower the promotion score. */
export function causesAgainstPromotion({ terms }: RoleStanding): readonly DecisionCause[] {
  const against = terms.filter(({ amount }) => amount < 0);
  const bans = against.filter(({ amount }) => amount <= MINUS_INFINITY);
  return (bans.length > 0 ? bans : against).map(({ cause }) => cause);
}
