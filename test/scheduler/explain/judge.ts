/** Checks a claim by changing the elements that it names and scheduling the cluster again. */
import type { Claim, Goal } from './claims.ts';
import { type Decision, INFINITE, withoutInstance } from './decision.ts';
import { location, type NamedElement, onlyNode, type Place } from './elements.ts';
import type { Experiment } from './experiment.ts';
import { isWhereSaid, judgeFact } from './judge-facts.ts';
import { judgeTerm } from './judge-terms.ts';
import type { Phrase } from './phrases.ts';
import type { Verdict } from './verdict.ts';

/** Returns the verdict on one claim. `claims` holds all claims of the same explanation. */
export function judge(experiment: Experiment, claim: Claim, claims: readonly Claim[]): Verdict {
  if (claim.kind === 'unknown') return 'not understood';
  if (claim.kind === 'causes') return judgeCauses(experiment, claim.goal, claim.phrases);
  if (claim.kind === 'term') return judgeTerm(experiment, claim, claims);
  if (claim.kind === 'weaker') return judgeWeaker(experiment, claim);
  if (claim.kind !== 'way-out') return judgeFact(experiment, claim);
  const isDone = isReached(experiment, claim.goal, claim.commands);
  if (isDone === undefined) return 'not in the input';
  if (isDone !== claim.isEnough) return 'untrue';
  return isDone ? 'true' : 'true, and open-ended';
}

/** Returns whether the goal is reached without these elements, or undefined if one of them is not in the input. */
function isReached(
  experiment: Experiment,
  { kind, resource, node }: Goal,
  elements: readonly NamedElement[],
): boolean | undefined {
  const { before } = experiment;
  const after = experiment.without(elements);
  if (after === undefined) return undefined;
  const isThere = after.placesOf(resource).includes(node);
  const score = (on: string): number => after.scoreOn(resource, on) ?? -Infinity;
  switch (kind) {
    case 'runs':
      return after.placesOf(resource).length > 0;
    case 'part-runs': {
      const [was = 0, is = 0] = [before, after].map(
        ({ partsOf }) => partsOf(withoutInstance(resource)).flatMap(({ next }) => next).length,
      );
      return is > was;
    }
    case 'is-there':
      return isThere;
    case 'may-run-there': {
      if (isThere || after.hasInstances(resource)) return isThere;
      if (score(node) < 0 || !after.isUsable(node)) return false;
      const forced = experiment.without([...elements, onlyNode({ resource, node })]);
      return forced?.placesOf(resource).includes(node);
    }
    case 'as-good':
      return (
        isThere ||
        before
          .placesOf(resource)
          .some(
            (best) =>
              score(node) >= score(best) &&
              before.scoreOn(resource, best) !== undefined &&
              score(node) > -Infinity,
          )
      );
    case 'may-be-promoted':
      return mayBePromoted(after, resource, node);
    case 'managed':
      return after.partsOf(resource).every(({ isManaged }) => isManaged);
    case 'stoppable':
      return !after.partsOf(resource).some(({ isStuck }) => isStuck);
    case 'available':
      return after.isUsable(node);
    case 'not-fenced':
      return after.fenceOf(node) !== before.fenceOf(node);
  }
}

/** Returns true if the clone is promoted on the node, or if only an equal or higher score elsewhere prevents that. */
function mayBePromoted(decision: Decision, clone: string, node: string): boolean {
  const score = (on: string): number => decision.promotionScoreOn(clone, on) ?? -1;
  const promoted = decision
    .partsOf(clone)
    .flatMap(({ isPromoted, next }) => (isPromoted ? next : []));
  return (
    promoted.includes(node) ||
    (score(node) >= 0 && promoted.some((each) => score(each) >= score(node)))
  );
}

/** Checks that removing all the causes reaches the goal, and that keeping any one of them does not. */
function judgeCauses(experiment: Experiment, goal: Goal, phrases: readonly Phrase[]): Verdict {
  const reachedWithout = (removed: readonly Phrase[]): boolean | undefined =>
    isReached(
      experiment,
      goal,
      removed.flatMap(({ elements }) => elements),
    );
  if (reachedWithout([]) === true) return 'untrue';
  if (!phrases.every((each) => isWhereSaid(experiment.before, each, goal.node))) return 'untrue';
  const named = phrases.flatMap(({ elements, through = [] }) => [...elements, ...through]);
  if (!named.every((each) => experiment.has(each))) return 'not in the input';
  if (named.length === 0) return 'true, without an element';
  const roots = phrases.filter(({ isLink }) => isLink !== true);
  if (roots.some(({ elements }) => elements.length === 0)) {
    return reachedWithout(roots) === true ? 'too much' : 'true, and open-ended';
  }
  if (reachedWithout(roots) !== true || reachedWithout(phrases) !== true) return 'not enough';
  const isIdle = (root: Phrase): boolean =>
    reachedWithout(roots.filter((each) => each !== root)) === true;
  return roots.some(isIdle) ? 'too much' : 'true';
}

/**
 * Returns a location preference that is just strong enough to give the node the highest score. In a colocation cycle,
 * part of the preference feeds back against its own resource, so the value compensates for that.
 */
function justEnough(experiment: Experiment, place: Place, gap: number): NamedElement {
  const { resource, node } = place;
  const preference = (score: number): NamedElement => location('just-enough', place, String(score));
  const after = experiment.without([preference(gap + 1)]);
  const [best = node] = experiment.before.placesOf(resource);
  const [own = 0, other = 0] = [node, best].map((each) => after?.scoreOn(resource, each));
  const left = other - own;
  return preference(gap + 1 + (left >= 0 && left <= gap ? 2 * left + 2 : 0));
}

/** Checks that the stated scores are correct, and that a just sufficient preference moves the resource to the node. */
function judgeWeaker(
  experiment: Experiment,
  { resource, node, scores }: Extract<Claim, { kind: 'weaker' }>,
): Verdict {
  const { before } = experiment;
  const own = before.scoreOn(resource, node);
  const [said = own, best = own] = scores;
  const places = before.placesOf(resource);
  if (own === undefined || best === undefined || own !== said) return 'untrue';
  if (places.includes(node) || !places.some((each) => before.scoreOn(resource, each) === best)) {
    return 'untrue';
  }
  const isThereWith = (element: NamedElement): boolean =>
    experiment.without([element])?.placesOf(resource).includes(node) === true;
  if (best < INFINITE && isThereWith(justEnough(experiment, { resource, node }, best - own))) {
    return 'true';
  }
  // No preference can outweigh an infinite one or break every tie, so ban the other nodes instead.
  const isTie = best >= INFINITE || best === own;
  return isTie && isThereWith(onlyNode({ resource, node })) ? 'true' : 'untrue';
}
