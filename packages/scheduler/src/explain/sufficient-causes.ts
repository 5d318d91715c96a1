/**
 * A decision records what was in the way; what would have been next was never asked for. An answer names
 * all of it, and nothing that is a consequence: without what it names, the outcome is another one, and
 * each of them is needed for that.
 */
import type { ScheduleCalculation } from '../calculate.ts';
import { type CauseRemoval, causeRemovalKey } from './cause-removal.ts';
import { type DecisionCause, distinctCauses, removalsOf, ruleCause } from './cause.ts';
import type { ScheduleTrials } from './trials.ts';

/** One more thing in the way, and one more: beyond that nobody reads it. */
const ROUNDS_MAX = 8;

/** Ends a line whose causes are true, and are not all. */
const MORE = ruleCause('there are further obstacles');

export type ScheduleFinding = {
  readonly isOpen: boolean;
  readonly causes: readonly DecisionCause[];
};

/**
 * How something stands in a decision: is it as it was asked for, and what keeps it from that?
 * `further` decides the same cluster with more changes.
 */
export type ScheduleQuestion = (
  calculation: ScheduleCalculation,
  further: ScheduleTrials['without'],
) => ScheduleFinding;

/** Undefined: enough has been tried. */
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
  /** Which of the causes that are found are told. */
  readonly view: (causes: readonly DecisionCause[]) => readonly DecisionCause[];
};

/** All that keeps it from that together; empty: nothing does, or nothing is known. */
export function sufficientCauses(
  trials: ScheduleTrials,
  question: ScheduleQuestion,
): readonly DecisionCause[] {
  const ask: Search['ask'] = (causes) => askWithout(trials, question, removalsOf(causes));
  const first = ask([])?.causes ?? [];
  if (first.length === 0) return [];
  const fixed = first.find(({ kind, isRoot }) => kind === 'rule' && isRoot !== true);
  // One that nobody can change makes the others idle.
  if (fixed !== undefined) return [fixed];
  const deep = gather({ ask, view: (causes) => causes }, first);
  if (deep.isEnough) return deep.causes;
  const direct = gather({ ask, view: directCauses }, first);
  if (direct.isEnough) return direct.causes;
  const isEnded = direct.causes.some((cause) => removalsOf([cause]).length === 0);
  return isEnded ? direct.causes : [...direct.causes, MORE];
}

/** Where what stands behind a link does not explain it all, the link is the cause. */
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
    // In a cluster that is too large to try more, the record stands.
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

/** Those of `found` that name something else than what is known, and than each other. */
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

/** Where another resource is in a decision that was only tried is no fact. */
function supposed(cause: DecisionCause): DecisionCause {
  return { ...cause, text: cause.supposedText ?? cause.text };
}

/** A node that is absent is a member only in a trial. Why it is fenced there does not replace its absence. */
function afterReturn(cause: DecisionCause, known: readonly DecisionCause[]): DecisionCause {
  const isPresence = (removal: CauseRemoval): boolean =>
    removal.kind === 'presence' && removal.node === cause.id;
  const { returnedText: text, ...rest } = cause;
  const absences = known.filter(({ returnedText }) => returnedText === undefined);
  if (text === undefined || !removalsOf(absences).some(isPresence)) return cause;
  return { ...rest, text, removals: (cause.removals ?? []).filter((each) => !isPresence(each)) };
}

/** Leaves out what goes away with the others; what leads to another cause is told with it. */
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

/** A link is told with what it leads to. */
function withoutLooseLinks(causes: readonly DecisionCause[]): readonly DecisionCause[] {
  const kept: DecisionCause[] = [];
  for (const cause of causes.toReversed()) {
    if (cause.isLink !== true || kept[0]?.isRoot === true) kept.unshift(cause);
  }
  return kept;
}

/** A link has no command of its own; where the line ends at another resource, it says where to ask. */
function withReferences(causes: readonly DecisionCause[]): readonly DecisionCause[] {
  return causes.map((cause) => {
    if (cause.isLink === true) return { ...cause, remedy: undefined };
    const { behind, text } = cause;
    return behind === undefined ? cause : { ...cause, text: `${text} (see crm explain ${behind})` };
  });
}
