/**
 * Changes an instance's promotion priority. Every change requires a cause. If an explanation is requested, the
 * individual terms are recorded, as they are for node scores.
 */
import {
  addRawScores,
  type ClusterNode,
  type ClusterResource,
  type ScoreCause,
  type ScoreTerm,
} from '@holdfast/status';

const BEGINNING: ScoreTerm = { cause: 'role-choice', amount: 0, score: 0, earlier: undefined };

/** Sets the priority and discards all earlier terms. */
export function setPromotionPriority(
  instance: ClusterResource,
  node: ClusterNode,
  priority: number,
  cause: ScoreCause,
): void {
  instance.priority = priority;
  instance.promotionTerms = node.isExplained ? BEGINNING : undefined;
  notePromotionTerm(instance, priority, cause);
}

export function addPromotionPriority(
  instance: ClusterResource,
  amount: number,
  cause: ScoreCause,
): void {
  instance.priority = addRawScores(instance.priority, amount);
  notePromotionTerm(instance, amount, cause);
}

function notePromotionTerm(instance: ClusterResource, amount: number, cause: ScoreCause): void {
  const { promotionTerms: earlier } = instance;
  if (earlier === undefined || amount === 0) return;
  const score = addRawScores(earlier.score, amount);
  instance.promotionTerms = { cause, amount, score, earlier };
}
