/** A score taken apart: which causes it has, with how much each adds. */
import {
  addRawScores,
  type Cluster,
  type ClusterResource,
  type ScoreCause,
  type ScoreColocation,
  type ScoreTerm,
} from '@holdfast/status';
import { type DecisionCause, rewordCause } from './cause.ts';
import { colocationIdOf } from './colocation-causes.ts';
import { missingEntryCauses, nodeStateCause } from './node-causes.ts';
import { stopCause } from './option-causes.ts';
import { explainScoreCause, type PlacementQuestion } from './score-causes.ts';

const INFINITE = 1_000_000;
/** What prefers by way of something that prefers by way of something …: told as one sum. */
const DEPTH_MAX = 4;

export type ExplainedTerm = {
  readonly amount: number;
  readonly cause: DecisionCause;
  /** The score with and without the cause, where the difference is not the amount. */
  readonly tried?: { readonly with: number; readonly without: number };
};

/** They add up to the score; `last` is its newest term. */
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

/** The oldest first; what stood before the score was set anew no longer counts. */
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
  // It is stopped because it has no node, and not the other way round.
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

/** In an opt-in cluster: somebody wants it there, or does not mind. */
export function isAllowedByConstraint(last: ScoreTerm | undefined): boolean {
  return standingTerms(last).some(
    ({ cause, amount }) => typeof cause !== 'string' && cause.kind === 'location' && amount >= 0,
  );
}

/** What keeps the clone or bundle away, of which the resource is an instance. */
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

/** What the other resource's own score was made of, where that is all that counts here; else the sum. */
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
  // Nobody wants to be on a node that takes nothing.
  if (state !== undefined && amount <= -INFINITE) return [{ amount, cause: state }, ...own];
  if (own.length > 0 && sumOf(own) === amount) return own;
  const whole = wholePreference(colocationIdOf(cluster, via), speaker, via.isExplicit);
  return [{ amount, cause: broughtBy(whole, ids) }];
}

function writtenIds(cluster: Cluster, colocations: readonly ScoreColocation[]): readonly string[] {
  const written = colocations.filter(({ isExplicit }) => isExplicit);
  return [...new Set(written.map((each) => colocationIdOf(cluster, each)))];
}

/** Each colocation is told once, even if it leads there and back. */
function broughtBy(cause: DecisionCause, ids: readonly string[]): DecisionCause {
  const more = ids.filter((id) => id !== cause.id && cause.through?.includes(id) !== true);
  const by = more.map((id) => `, via colocation ${id}`).join('');
  return {
    ...rewordCause(cause, (text) => `${text}${by}`),
    through: [...(cause.through ?? []), ...more],
  };
}

export function sumOf(terms: readonly ExplainedTerm[]): number {
  return terms.reduce((sum, { amount }) => addRawScores(sum, amount), 0);
}

function wholePreference(
  id: string,
  { id: speaker, parent }: ClusterResource,
  isExplicit: boolean,
): DecisionCause {
  const remedy = undefined;
  if (isExplicit) {
    const text = `colocation ${id}, through the preferences of ${speaker}`;
    const removals = [{ kind: 'constraint', id }] as const;
    return { kind: 'constraint', id, text, remedy: `crm configure delete ${id}`, removals };
  }
  const cause = { kind: 'resource', id: speaker, remedy } as const;
  if (parent?.variant !== 'group')
    return { ...cause, text: `it follows the preferences of ${speaker}` };
  const owner = parent.xmlId;
  const removals = [{ kind: 'option', owner, name: 'collocated', value: 'false' }] as const;
  return { ...cause, text: `group ${owner}, through the preferences of ${speaker}`, removals };
}
