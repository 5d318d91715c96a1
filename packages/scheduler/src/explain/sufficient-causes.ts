/**
 * Finds a minimal set of causes that is sufficient to explain a decision.
 *
 * A decision records only the obstacles that the scheduler encountered, not those that it would have encountered next.
 * An explanation must list every obstacle and omit mere consequences: removing all of the listed causes changes the
 * outcome, but removing only some of them does not.
 */
import type { ScheduleCalculation } from '../calculate.ts';
import { type CauseRemoval, causeRemovalKey } from './cause-removal.ts';
import { type DecisionCause, distinctCauses, removalsOf, ruleCause, stating } from './cause.ts';
import { hypotheticalStatement, returnedNodeStatement } from './statement.ts';
import type { ScheduleTrials } from './trials.ts';

/** Maximum number of rounds that look for further obstacles. A longer list would be unreadable. */
const ROUNDS_MAX = 8;

/** Appended to a list of causes that is correct but incomplete. */
const MORE = ruleCause('further-obstacles');

export type ScheduleFinding = {
  readonly isOpen: boolean;
  readonly causes: readonly DecisionCause[];
};

/**
 * Tests whether a goal is met in a decision and, if not, which causes prevent it. `further` reruns the scheduler on
 * the same cluster with additional changes.
 */
export type ScheduleQuestion = (
  calculation: ScheduleCalculation,
  further: ScheduleTrials['without'],
) => ScheduleFinding;

/** Evaluates a query with the removals applied. Returns undefined if the trial limit is reached. */
export function askWithout(
  { without }: ScheduleTrials,
  question: ScheduleQuestion,
  removals: readonly CauseRemoval[],
): ScheduleFinding | undefined {
  const after = without(removals);
  return after && question(after, (more) => without([...removals, ...more]));
}

type Search = {
  readonly ask: (causes: readonly DecisionCause[]) => ScheduleFinding | undefined;
  /** Selects the causes to report from those that were found. */
  readonly view: (causes: readonly DecisionCause[]) => readonly DecisionCause[];
};

/** Returns all causes that together prevent the goal. The result is empty if there are none or none are known. */
export function sufficientCauses(
  trials: ScheduleTrials,
  question: ScheduleQuestion,
): readonly DecisionCause[] {
  const ask: Search['ask'] = (causes) => askWithout(trials, question, removalsOf(causes));
  const first = ask([])?.causes ?? [];
  if (first.length === 0) return [];
  const fixed = first.find(({ kind, isRoot }) => kind === 'rule' && isRoot !== true);
  // A cause that the user cannot change makes the others irrelevant.
  if (fixed !== undefined) return [fixed];
  const deep = gather({ ask, view: (causes) => causes }, first);
  if (deep.isEnough) return deep.causes;
  const direct = gather({ ask, view: directCauses }, first);
  if (direct.isEnough) return direct.causes;
  const isEnded = direct.causes.some((cause) => removalsOf([cause]).length === 0);
  return isEnded ? direct.causes : [...direct.causes, MORE];
}

/** Treats the links themselves as the causes. Used if their root causes do not fully explain the outcome. */
function directCauses(causes: readonly DecisionCause[]): readonly DecisionCause[] {
  return causes
    .filter(({ isRoot }) => isRoot !== true)
    .map((cause) => ({ ...cause, isLink: false }));
}

function withoutLinks(causes: readonly DecisionCause[]): readonly DecisionCause[] {
  return causes.filter(({ isLink }) => isLink !== true);
}

type Gathered = { readonly causes: readonly DecisionCause[]; readonly isEnough: boolean };

function gather(search: Search, first: readonly DecisionCause[]): Gathered {
  const { ask, view } = search;
  let causes = newCauses([], view(first));
  for (let round = 0; round < ROUNDS_MAX; round += 1) {
    const then = ask(withoutLinks(causes));
    // If the cluster is too large for more trials, accept the causes found so far.
    if (then === undefined) return { causes: withReferences(causes), isEnough: true };
    if (then.isOpen) {
      const needed = necessaryCauses(search, causes);
      return { causes: withReferences(needed), isEnough: ask(needed)?.isOpen !== false };
    }
    const found = view(then.causes).map((cause) => supposed(afterReturn(cause, causes)));
    const more = newCauses(causes, found);
    causes = [...causes, ...more];
    if (removalsOf(withoutLinks(more)).length === 0) break;
  }
  return { causes: withReferences(causes), isEnough: false };
}

/** Returns the causes in `found` that are not already covered by `known` or by another cause in `found`. */
function newCauses(
  known: readonly DecisionCause[],
  found: readonly DecisionCause[],
): readonly DecisionCause[] {
  const keysOf = (cause: DecisionCause): readonly string[] =>
    cause.removals?.map(causeRemovalKey) ?? [`${cause.kind} ${cause.id || cause.text}`];
  const seen = new Set(known.flatMap(keysOf));
  const more = distinctCauses(found).filter((cause) => {
    const keys = keysOf(cause).filter((key) => !seen.has(key));
    for (const key of keys) seen.add(key);
    return keys.length > 0;
  });
  return withoutLooseLinks(more);
}

/**
 * Marks a cause as hypothetical, because a resource's placement in a trial may differ from its placement in the real
 * decision.
 */
function supposed(cause: DecisionCause): DecisionCause {
  return { ...cause, ...stating(hypotheticalStatement(cause.statement)) };
}

/**
 * An absent node can be a member only in a trial. If the trial would fence the node, the reason is reported in
 * addition to the node's absence.
 */
function afterReturn(cause: DecisionCause, known: readonly DecisionCause[]): DecisionCause {
  const isPresence = (removal: CauseRemoval): boolean =>
    removal.kind === 'presence' && removal.node === cause.id;
  const returned = returnedNodeStatement(cause.statement);
  const absences = known.filter(({ statement }) => returnedNodeStatement(statement) === undefined);
  if (returned === undefined || !removalsOf(absences).some(isPresence)) return cause;
  return {
    ...cause,
    ...stating(returned),
    removals: (cause.removals ?? []).filter((each) => !isPresence(each)),
  };
}

/** Drops causes that disappear once the others are removed. A link is kept together with its root causes. */
function necessaryCauses(
  { ask }: Search,
  causes: readonly DecisionCause[],
): readonly DecisionCause[] {
  let kept = causes;
  for (let count = -1; count !== kept.length;) {
    count = kept.length;
    for (const cause of withoutLinks(kept)) {
      const rest = kept.filter((each) => each !== cause);
      if (ask(withoutLinks(rest))?.isOpen === true) kept = rest;
    }
  }
  return withoutLooseLinks(kept);
}

/** Drops links that are not followed by a root cause. */
function withoutLooseLinks(causes: readonly DecisionCause[]): readonly DecisionCause[] {
  const kept: DecisionCause[] = [];
  for (const cause of causes.toReversed()) {
    if (cause.isLink !== true || kept[0]?.isRoot === true) kept.unshift(cause);
  }
  return kept;
}

/** Removes the suggested command from links, and adds a `crm explain` hint to causes that lead to another resource. */
function withReferences(causes: readonly DecisionCause[]): readonly DecisionCause[] {
  return causes.map((cause) => {
    if (cause.isLink === true) return { ...cause, remedy: undefined };
    const { behind, statement } = cause;
    return behind === undefined
      ? cause
      : { ...cause, ...stating({ kind: 'reference', resource: behind, cause: statement }) };
  });
}
