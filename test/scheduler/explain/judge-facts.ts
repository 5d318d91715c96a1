/** Checks statements about placement and actions by comparing them with the decision. */
import type { Claim } from './claims.ts';
import type { DecidedPart, Decision } from './decision.ts';
import { elementWithId, type NamedElement } from './elements.ts';
import type { Experiment } from './experiment.ts';
import { type Phrase, readPhrase } from './phrases.ts';
import { factVerdict, type Verdict } from './verdict.ts';

type Fact = Exclude<Claim, { kind: 'unknown' | 'causes' | 'term' | 'weaker' | 'way-out' }>;

export function judgeFact(experiment: Experiment, claim: Fact): Verdict {
  const { before } = experiment;
  switch (claim.kind) {
    case 'state':
      return judgeState(before.partsOf(claim.subject), claim.words);
    case 'node-state':
      return judgeNodeState(before, claim.subject, claim.words);
    case 'part': {
      const [, node, role] = /^on ([^\s,]+)(, promoted)?$/.exec(claim.words) ?? [];
      const part = before.partsOf(claim.part).find(({ id }) => id === claim.part);
      const isPlaced = node === undefined ? part?.next.length === 0 : part?.next.includes(node);
      return factVerdict(isPlaced === true && part?.isPromoted === (role !== undefined));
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
      return judgeAction(experiment, claim);
    case 'after': {
      const dot = before.dot();
      const edges = claim.others.map((each) => `"${each}" -> "${claim.action}" [ style = bold]`);
      return factVerdict(edges.every((edge) => dot.includes(edge)));
    }
    case 'held-up':
      if (claim.others.some((each) => NAMES_ELEMENT.test(each))) return 'not understood';
      return factVerdict(claim.others.every((each) => stylesOf(before, each).join() !== 'bold'));
  }
}

const NAMES_ELEMENT = /\b(?:constraint|order|colocation) |=|_\d+ failed|failure of \S+_\d+/;

function namesIn(list: string | undefined): string {
  return (list ?? '')
    .split(/, | and /)
    .sort()
    .join();
}

function nodesOf(parts: readonly DecidedPart[], when: 'now' | 'next'): string {
  return [...new Set(parts.flatMap((part) => part[when]))].sort().join();
}

function judgeState(parts: readonly DecidedPart[], words: string): Verdict {
  const [whole, now, stops, next = now, promoted] =
    /^(?:is stopped|(?:runs|may still be running) on (.+?))(?:; (it will stop)|; it will (?:start|run) on (.+?))?(?:, promoted on (.+))?$/.exec(
      words,
    ) ?? [];
  if (whole === undefined) return 'not understood';
  const said = [now, stops === undefined ? next : '', promoted].map(namesIn);
  const roles = nodesOf(
    parts.filter(({ isPromoted }) => isPromoted),
    'next',
  );
  return factVerdict(
    said.join(';') === [nodesOf(parts, 'now'), nodesOf(parts, 'next'), roles].join(';'),
  );
}

function judgeNodeState(decision: Decision, node: string, words: string): Verdict {
  const [, now = '', next = now] = /^runs (.+?)(?:; it will run (.+))?$/.exec(words) ?? [];
  const parts = decision.resources.flatMap(decision.partsOf);
  const isListed = (list: string, when: 'now' | 'next'): boolean => {
    const there = parts.filter((part) => part[when].includes(node)).map(({ id }) => id);
    const [, shown = '', more = '0'] = /^(.+?)(?: and (\d+) more)?$/.exec(list) ?? [];
    const names = shown === 'nothing' ? [] : shown.split(', ');
    return names.every((id) => there.includes(id)) && names.length + Number(more) === there.length;
  };
  return factVerdict(isListed(now, 'now') && isListed(next, 'next'));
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
  { action, isDone, why }: Extract<Fact, { kind: 'action' }>,
): Verdict {
  const { before } = experiment;
  if (!stylesOf(before, action).includes(isDone ? 'bold' : 'dashed')) return 'untrue';
  const [reason = '', also] = why.split(/; (also) required for another reason$/);
  const elements = needElements(reason);
  if (elements === undefined) return 'not understood';
  if (elements.length === 0) return factVerdict(isStopAsSaid(before, action, reason));
  const after = experiment.without(elements);
  if (after === undefined) return 'not in the input';
  const isStillNeeded = stylesOf(after, action).length > 0;
  if (also === undefined) return isStillNeeded ? 'not enough' : 'true';
  return isStillNeeded ? 'true, and open-ended' : 'untrue';
}

function needElements(reason: string): readonly NamedElement[] | undefined {
  const [needer = '', ...orders] = reason.split(', via order ');
  if (needer.startsWith('required by ')) return orders.map(elementWithId);
  return NAMES_ELEMENT.test(reason) ? readPhrase(reason, '')?.elements : [];
}

/** Checks the stated reason for the stop of an uncloned resource against where it runs afterwards. */
function isStopAsSaid(decision: Decision, action: string, reason: string): boolean {
  const [, id = '', node = ''] = /^([^\s:]+)_stop_0 (\S+)$/.exec(action) ?? [];
  const part = decision.partsOf(id).find((each) => each.id === id);
  if (part === undefined || part.isStuck) return true;
  if (/^it (?:cannot run|is not assigned to any node)$/.test(reason)) return part.next.length === 0;
  if (reason === 'it will be restarted') return part.next.includes(node);
  const [, next] = /^it is assigned to (\S+)$/.exec(reason) ?? [];
  return next === undefined || part.next.includes(next);
}

/**
 * Checks a location clause such as `which is on hatwo`. Intended or hypothetical locations are not facts of this
 * decision and are not checked.
 */
export function isWhereSaid(decision: Decision, { whereabouts }: Phrase, there: string): boolean {
  if (whereabouts === undefined) return true;
  const { resource, words } = whereabouts;
  const parts = decision.partsOf(resource);
  const [, role, where] =
    /^is (promoted |unpromoted )?(nowhere|there|on .+)$/.exec(
      words.replace(/^is (?:stopped|not (promoted )on any node)$/, 'is $1nowhere'),
    ) ?? [];
  if (where === undefined) return parts.length > 0;
  const inRole = parts.filter(({ isPromoted }) => !role || isPromoted === (role === 'promoted '));
  const places = inRole.flatMap(({ next }) => next);
  if (where === 'nowhere') return places.length === 0;
  const said = where === 'there' ? [there] : where.slice('on '.length).split(', ');
  return said.every((node) => places.includes(node));
}
