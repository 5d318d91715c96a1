/**
 * A term of a score says: without this cause, the score is lower by so much. That is not so where other
 * resources go elsewhere without it and take their preferences along, so every term is tried.
 */
import type { Cluster } from '@holdfast/status';
import { type CauseRemoval, causeRemovalKey } from './cause-removal.ts';
import { type DecisionCause, removalsOf } from './cause.ts';
import type { ExplainedTerm } from './score-terms.ts';
import type { ScheduleTrials } from './trials.ts';

const INFINITE = 1_000_000;

export type ScoreSum = {
  readonly terms: readonly ExplainedTerm[];
  /** What is told to keep the resource from that node, or that role. */
  readonly barriers: readonly DecisionCause[];
  /** The same score in another decision; 0 where there is none. */
  readonly scoreIn: (cluster: Cluster) => number;
};

/** The terms, each with what was found where that is not what its amount says. */
export function triedTerms({ without }: ScheduleTrials, sum: ScoreSum): readonly ExplainedTerm[] {
  const { terms, barriers, scoreIn } = sum;
  const infinite = terms.filter(isInfinite).map(({ cause }) => cause);
  // What is infinite hides the rest, and so does what would be infinite without it.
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

/** The same element may stand in several terms, also as the colocation that brings one. */
function amountOf(terms: readonly ExplainedTerm[], own: readonly CauseRemoval[]): number {
  const namedBy = ({ removals = [], through = [] }: DecisionCause): readonly CauseRemoval[] => [
    ...removals,
    ...through.map((id) => ({ kind: 'constraint', id }) as const),
  ];
  return terms
    .filter((each) => !isInfinite(each) && sharesRemoval(own, namedBy(each.cause)))
    .reduce((total, { amount }) => total + amount, 0);
}
