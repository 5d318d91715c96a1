/** Checks statements about placement and actions by comparing them with the decision. */
import type { Claim, Line } from './claims.ts';
import type { DecidedPart, Decision } from './decision.ts';
import { elementWithId } from './elements.ts';
import type { Experiment } from './experiment.ts';
import { type Phrase, readPhrase } from './phrases.ts';
import { factVerdict, type Verdict } from './verdict.ts';

type Action = Line<'action'>['action'];
type Fact = Exclude<Claim, { kind: 'unknown' | 'causes' | 'term' | 'weaker' | 'way-out' }>;

export function judgeFact(experiment: Experiment, claim: Fact): Verdict {
  const { before } = experiment;
  switch (claim.kind) {
    case 'resource-state':
      return judgeState(before.partsOf(claim.resource), claim);
    case 'node-state':
      return judgeNodeState(before, claim);
    case 'part': {
      const { node, isPromoted } = claim;
      const part = before.partsOf(claim.id).find(({ id }) => id === claim.id);
      const isPlaced = node === undefined ? part?.next.length === 0 : part?.next.includes(node);
      return factVerdict(isPlaced === true && part?.isPromoted === isPromoted);
    }
    case 'below-zero':
      return factVerdict(before.scoreOn(claim.resource, claim.node) === claim.score);
    case 'less-promoted': {
      const { resource, node, other, scores } = claim;
      const found = [node, other].map((each) => before.promotionScoreOn(resource, each));
      return factVerdict(found.join() === scores.join());
    }
    case 'fence':
      return factVerdict(before.fenceOf(claim.node) === claim.op);
    case 'action':
      return judgeAction(experiment, claim.action);
    case 'after': {
      const dot = before.dot();
      const { action, waitsFor } = claim.action;
      const edges = waitsFor.map((each) => `"${each}" -> "${action}" [ style = bold]`);
      return factVerdict(edges.every((edge) => dot.includes(edge)));
    }
    case 'blocked-by': {
      const { blockingActions, blockingFailure } = claim.action;
      if (blockingFailure !== undefined) return 'not understood';
      return factVerdict(blockingActions.every((each) => stylesOf(before, each).join() !== 'bold'));
    }
  }
}

function sorted(names: readonly string[]): string {
  return [...names].sort().join();
}

function nodesOf(parts: readonly DecidedPart[], when: 'now' | 'next'): string {
  return [...new Set(parts.flatMap((part) => part[when]))].sort().join();
}

function judgeState(
  parts: readonly DecidedPart[],
  { now, next, promoted }: Line<'resource-state'>,
): Verdict {
  const roles = nodesOf(
    parts.filter(({ isPromoted }) => isPromoted),
    'next',
  );
  const actual = [nodesOf(parts, 'now'), nodesOf(parts, 'next'), roles];
  return factVerdict([now, next, promoted].map(sorted).join(';') === actual.join(';'));
}

function judgeNodeState(decision: Decision, claim: Line<'node-state'>): Verdict {
  const parts = decision.resources.flatMap(decision.partsOf);
  const isListed = (when: 'now' | 'next'): boolean =>
    sorted(claim[when]) ===
    sorted(parts.filter((part) => part[when].includes(claim.node)).map(({ id }) => id));
  return factVerdict(isListed('now') && isListed('next'));
}

/**
 * Returns the styles of an action in the graph: `bold` if it is executed, and `dashed` if it is required but cannot
 * run.
 */
function stylesOf({ dot }: Decision, action: string): readonly string[] {
  const start = `"${action}" [ style=`;
  const lines = dot()
    .split('\n')
    .filter((line) => line.startsWith(start));
  return lines.map((line) => line.slice(start.length).split(' ', 1).join());
}

function judgeAction(
  experiment: Experiment,
  { action, isDone, need, hasOtherNeeds }: Action,
): Verdict {
  const { before } = experiment;
  if (!stylesOf(before, action).includes(isDone ? 'bold' : 'dashed')) return 'untrue';
  const required = need.kind === 'required-by' ? need.orders.map(elementWithId) : [];
  const elements = need.kind === 'cause' ? readPhrase(need.cause, '')?.elements : required;
  if (elements === undefined) return 'not understood';
  if (elements.length === 0) return factVerdict(isStopAsStated(before, action, need));
  const after = experiment.without(elements);
  if (after === undefined) return 'not in the input';
  const isStillNeeded = stylesOf(after, action).length > 0;
  if (hasOtherNeeds !== true) return isStillNeeded ? 'not enough' : 'true';
  return isStillNeeded ? 'true, and open-ended' : 'untrue';
}

/** Checks the stated reason for the stop of an uncloned resource against where it runs afterwards. */
function isStopAsStated(decision: Decision, action: string, need: Action['need']): boolean {
  const [, id = '', node = ''] = /^([^\s:]+)_stop_0 (\S+)$/.exec(action) ?? [];
  const part = decision.partsOf(id).find((each) => each.id === id);
  if (part === undefined || part.isStuck) return true;
  if (need.kind === 'cannot-run' || need.kind === 'unassigned') return part.next.length === 0;
  if (need.kind === 'restart') return part.next.includes(node);
  return need.kind !== 'assigned' || part.next.includes(need.node);
}

/**
 * Checks a location clause such as `which is on hatwo`. Intended or hypothetical locations are not facts of this
 * decision and are not checked.
 */
export function isWhereSaid(decision: Decision, { whereabouts }: Phrase, there: string): boolean {
  if (whereabouts === undefined) return true;
  const { primary, placement, isHypothetical } = whereabouts;
  const parts = decision.partsOf(primary);
  const placesOf = (isOnlyPromoted: boolean): readonly string[] =>
    parts.filter(({ isPromoted }) => isPromoted || !isOnlyPromoted).flatMap(({ next }) => next);
  if (isHypothetical === true) return parts.length > 0;
  if (placement.kind === 'stopped') return placesOf(false).length === 0;
  if (
    placement.kind === 'unassigned' &&
    placement.role === 'Promoted' &&
    placement.isLosingRole !== true
  )
    return placesOf(true).length === 0;
  if (placement.kind !== 'assigned' || !placement.isReached) return parts.length > 0;
  const { role, nodes = [there] } = placement;
  const inRole = parts.filter(
    ({ isPromoted }) => role === undefined || isPromoted === (role === 'Promoted'),
  );
  return nodes.every((node) => inRole.some(({ next }) => next.includes(node)));
}
