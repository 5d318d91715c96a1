/** Breaks a score down into its causes and the amount that each contributes. */
import {
  addRawScores,
  type Cluster,
  type ClusterResource,
  type ScoreCause,
  type ScoreColocation,
  type ScoreTerm,
} from '@holdfast/status';
import { type DecisionCause, stating } from './cause.ts';
import { colocationIdOf } from './colocation-causes.ts';
import { missingEntryCauses, nodeStateCause } from './node-causes.ts';
import { deleteRemedy } from './remedies.ts';
import { stopCause } from './option-causes.ts';
import { explainScoreCause, type PlacementQuestion } from './score-causes.ts';

const INFINITE = 1_000_000;
/** Maximum depth of indirect preferences. Deeper ones are reported as a single sum. */
const DEPTH_MAX = 4;

export type ExplainedTerm = {
  readonly amount: number;
  readonly cause: DecisionCause;
  /** The score with and without the cause. Present only if the difference between them is not equal to `amount`. */
  readonly tried?: { readonly with: number; readonly without: number };
};

/** Returns terms that add up to the score. `last` is the newest term of the score. */
export function explainedTerms(
  asked: PlacementQuestion,
  last: ScoreTerm | undefined,
  depth = 0,
): readonly ExplainedTerm[] {
  const byText = new Map<string, ExplainedTerm>();
  for (const term of standingTerms(last)) {
    for (const { amount, cause } of explainTerm(asked, term, depth)) {
      const known = byText.get(cause.text)?.amount ?? 0;
      if (amount !== 0) byText.set(cause.text, { amount: addRawScores(known, amount), cause });
    }
  }
  return [...byText.values()].filter(({ amount }) => amount !== 0);
}

/** Returns the effective terms, oldest first. Terms from before the score was last overwritten are dropped. */
function standingTerms(last: ScoreTerm | undefined): readonly ScoreTerm[] {
  const found: ScoreTerm[] = [];
  for (let term = last; term !== undefined; term = term.earlier) {
    if (term.cause === 'role-choice') continue;
    const { earlier, score, amount } = term;
    const isSetAnew = earlier !== undefined && addRawScores(earlier.score, amount) !== score;
    found.push(isSetAnew ? { ...term, amount: score } : term);
    if (isSetAnew) break;
  }
  return found.reverse();
}

function explainTerm(
  asked: PlacementQuestion,
  { cause, amount }: ScoreTerm,
  depth: number,
): readonly ExplainedTerm[] {
  if (cause === 'collective') return collectiveTerms(asked, depth);
  if (cause === 'exclusive-discovery') return missingTerms(asked);
  // The resource is stopped because it has no node, so the stop is an effect, not a cause.
  if (cause === 'stopped' && stopCause(asked.cluster, asked.resource) === undefined) return [];
  if (typeof cause !== 'string' && cause.kind === 'preference') {
    return preferenceTerms(asked, cause, amount, depth);
  }
  if (typeof cause !== 'string' && cause.kind === 'promotion') {
    const { instance: resource, terms } = cause;
    return explainedTerms({ ...asked, resource }, terms, depth + 1);
  }
  return [{ amount, cause: explainScoreCause(asked, cause) }];
}

/** Returns true if a location constraint with a non-negative score allows the node, as an opt-in cluster requires. */
export function isAllowedByConstraint(last: ScoreTerm | undefined): boolean {
  return standingTerms(last).some(
    ({ cause, amount }) => typeof cause !== 'string' && cause.kind === 'location' && amount >= 0,
  );
}

/** Returns the terms that ban the instance's clone or bundle from the node. */
function collectiveTerms(
  { cluster, resource, node }: PlacementQuestion,
  depth: number,
): readonly ExplainedTerm[] {
  const { parent } = resource;
  if (parent === undefined) return [];
  const entry = (parent.placedBy ?? parent.allowed).get(node.id);
  if (entry === undefined) return missingTerms({ cluster, resource: parent, node });
  const terms = explainedTerms({ cluster, resource: parent, node }, entry.terms, depth);
  return terms.filter(({ amount }) => amount <= -INFINITE);
}

function missingTerms({ cluster, resource, node }: PlacementQuestion): readonly ExplainedTerm[] {
  const causes = missingEntryCauses(cluster, node, resource);
  return causes.map((cause) => ({ amount: -INFINITE, cause }));
}

/**
 * Returns the terms of the other resource's score if they fully account for `amount`. Otherwise returns a single term
 * that holds the sum.
 */
function preferenceTerms(
  { cluster, node }: PlacementQuestion,
  { via, through, speaker, terms }: Extract<ScoreCause, { readonly kind: 'preference' }>,
  amount: number,
  depth: number,
): readonly ExplainedTerm[] {
  const ids = writtenIds(cluster, [via, ...through]);
  const state = nodeStateCause(cluster, node);
  const isInfinite = Math.abs(amount) >= INFINITE;
  const asked = { cluster, resource: speaker, node };
  const own = (depth < DEPTH_MAX ? explainedTerms(asked, terms, depth + 1) : [])
    .filter((term) => (isInfinite ? term.amount === amount : Math.abs(term.amount) < INFINITE))
    .map((term) => ({
      amount: term.amount,
      cause: broughtBy(term.cause, ids),
    }));
  // Every resource is banned from an unavailable node, so report the node's state first.
  if (state !== undefined && amount <= -INFINITE) return [{ amount, cause: state }, ...own];
  if (own.length > 0 && sumOf(own) === amount) return own;
  const whole = wholePreference(cluster, colocationIdOf(cluster, via), speaker, via.isExplicit);
  return [{ amount, cause: broughtBy(whole, ids) }];
}

function writtenIds(cluster: Cluster, colocations: readonly ScoreColocation[]): readonly string[] {
  const written = colocations.filter(({ isExplicit }) => isExplicit);
  return [...new Set(written.map((each) => colocationIdOf(cluster, each)))];
}

/**
 * Appends the colocations through which a cause applies. Each is named once, even if it is followed in both
 * directions.
 */
function broughtBy(cause: DecisionCause, ids: readonly string[]): DecisionCause {
  const more = ids.filter((id) => id !== cause.id && cause.through?.includes(id) !== true);
  let { statement } = cause;
  for (const id of more) statement = { kind: 'via-colocation', id, cause: statement };
  return {
    ...cause,
    ...stating(statement),
    through: [...(cause.through ?? []), ...more],
  };
}

export function sumOf(terms: readonly ExplainedTerm[]): number {
  return terms.reduce((sum, { amount }) => addRawScores(sum, amount), 0);
}

function wholePreference(
  cluster: Cluster,
  id: string,
  { id: speaker, parent }: ClusterResource,
  isExplicit: boolean,
): DecisionCause {
  const statement = { kind: 'preferences', resource: speaker } as const;
  if (isExplicit) {
    const stated = stating({ ...statement, constraint: id });
    const removals = [{ kind: 'constraint', id }] as const;
    return { kind: 'constraint', id, ...stated, ...deleteRemedy(cluster, id), removals };
  }
  const cause = { kind: 'resource', id: speaker, remedy: undefined } as const;
  if (parent?.variant !== 'group') return { ...cause, ...stating(statement) };
  const owner = parent.xmlId;
  const removals = [{ kind: 'option', owner, name: 'collocated', value: 'false' }] as const;
  return { ...cause, ...stating({ ...statement, group: owner }), removals };
}
