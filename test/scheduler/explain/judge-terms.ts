/**
 * Checks one term of a score. The terms must add up, and removing a term's cause must change the score by its amount.
 */
import { addRawScores } from '@holdfast/status';
import type { Claim } from './claims.ts';
import { type Decision, INFINITE } from './decision.ts';
import type { NamedElement } from './elements.ts';
import type { Experiment } from './experiment.ts';
import { isWhereSaid } from './judge-facts.ts';
import type { Verdict } from './verdict.ts';

type Term = Extract<Claim, { kind: 'term' }>;

function isInfinite({ amount }: Term): boolean {
  return Math.abs(amount) >= INFINITE;
}

/** Returns the score to which the term belongs, or 0 if the node is not a candidate and so has no terms. */
function scoreIn(decision: Decision, { sum, resource, node }: Term): number {
  return (sum === 'score' ? decision.scoreOn : decision.promotionScoreOn)(resource, node) ?? 0;
}

/**
 * Returns the elements that mask the other terms: the causes of infinite terms, and all other stated reasons that bar
 * the resource from the node or role.
 */
function hidingElements(terms: readonly Term[], claims: readonly Claim[]): readonly NamedElement[] {
  const infinite = terms.filter(isInfinite);
  const [first] = infinite;
  if (first === undefined) return [];
  const barred = first.sum === 'score' ? 'may-run-there' : 'may-be-promoted';
  const barriers = claims.flatMap((each) =>
    each.kind === 'causes' && each.goal.kind === barred && each.goal.node === first.node
      ? each.phrases
      : [],
  );
  return [...infinite.map(({ phrase }) => phrase), ...barriers].flatMap(({ elements }) => elements);
}

export function judgeTerm(experiment: Experiment, term: Term, claims: readonly Claim[]): Verdict {
  const { amount, phrase, tried, node } = term;
  const { elements, through = [] } = phrase;
  const terms = claims.filter(
    (each): each is Term => each.kind === 'term' && each.sum === term.sum && each.node === node,
  );
  const total = terms.reduce((sum, each) => addRawScores(sum, each.amount), 0);
  const { before } = experiment;
  if (total !== scoreIn(before, term) || !isWhereSaid(before, phrase, node)) return 'untrue';
  if (!through.every((each) => experiment.has(each))) return 'not in the input';
  if (elements.length === 0) return 'true, without an element';
  const isOwn = ({ key }: NamedElement): boolean => elements.some((each) => each.key === key);
  const hiding = hidingElements(terms, claims).filter((each) => !isOwn(each));
  const [having, lacking] = [hiding, [...hiding, ...elements]].map((each) =>
    experiment.without(each),
  );
  if (having === undefined || lacking === undefined) return 'not in the input';
  const [more, less] = [scoreIn(having, term), scoreIn(lacking, term)];
  if (tried !== undefined) return tried.join() === `${more},${less}` ? 'true, as tried' : 'untrue';
  if (isInfinite(term)) {
    if (more !== amount) return 'untrue';
    return less === amount ? 'not enough' : 'true';
  }
  // The same element may appear in several lines.
  const shared = terms
    .filter((each) => !isInfinite(each))
    .filter((each) => [...each.phrase.elements, ...(each.phrase.through ?? [])].some(isOwn))
    .reduce((sum, each) => sum + each.amount, 0);
  return more - less === shared ? 'true' : 'untrue';
}
