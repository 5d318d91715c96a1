/**
 * Verifies each term of a score with a trial.
 *
 * A term implies that removing its cause would lower the score by the term's amount. This is not true if removing the
 * cause makes other resources move, because their preferences move with them.
 */
import type { Cluster } from '@holdfast/status';
import { type CauseRemoval, causeRemovalKey } from './cause-removal.ts';
import { type DecisionCause, removalsOf } from './cause.ts';
import type { ExplainedTerm } from './score-terms.ts';
import type { ScheduleTrials } from './trials.ts';

const INFINITE = 1_000_000;

export type ScoreSum = {
  readonly terms: readonly ExplainedTerm[];
  /** The reported causes that exclude the resource from this node or role. */
  readonly barriers: readonly DecisionCause[];
  /** Returns the corresponding score in another decision, or 0 if there is none. */
  readonly scoreIn: (cluster: Cluster) => number;
};

/** Returns the terms, adding the trial result to each term whose actual effect differs from its amount. */
export function triedTerms({ without }: ScheduleTrials, sum: ScoreSum): readonly ExplainedTerm[] {
  const { terms, barriers, scoreIn } = sum;
  const infinite = terms.filter(isInfinite).map(({ cause }) => cause);
  // An infinite term masks the other terms, and so would any barrier that took its place, so remove the infinite terms
  // and barriers first.
  const hiding = infinite.length === 0 ? [] : removalsOf([...infinite, ...barriers]);
  return terms.map((term) => {
    const own = removalsOf([term.cause]);
    if (own.length === 0) return term;
    const others = hiding.filter((each) => !sharesRemoval(own, [each]));
    const [having, lacking] = [without(others), without([...others, ...own])];
    if (having === undefined || lacking === undefined) return term;
    const tried = { with: scoreIn(having.cluster), without: scoreIn(lacking.cluster) };
    const isAsTold = isInfinite(term)
      ? tried.with === term.amount && tried.without !== term.amount
      : tried.with - tried.without === amountOf(terms, own);
    return isAsTold ? term : { ...term, tried };
  });
}

function isInfinite({ amount }: ExplainedTerm): boolean {
  return Math.abs(amount) >= INFINITE;
}

function sharesRemoval(a: readonly CauseRemoval[], b: readonly CauseRemoval[]): boolean {
  const keys = new Set(a.map(causeRemovalKey));
  return b.some((each) => keys.has(causeRemovalKey(each)));
}

/**
 * Sums the finite terms that involve `own`. One element can occur in several terms, including as the colocation that
 * contributes a term.
 */
function amountOf(terms: readonly ExplainedTerm[], own: readonly CauseRemoval[]): number {
  const namedBy = ({ removals = [], through = [] }: DecisionCause): readonly CauseRemoval[] => [
    ...removals,
    ...through.map((id) => ({ kind: 'constraint', id }) as const),
  ];
  return terms
    .filter((each) => !isInfinite(each) && sharesRemoval(own, namedBy(each.cause)))
    .reduce((total, { amount }) => total + amount, 0);
}
