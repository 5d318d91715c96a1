/** Formats the short explanation: the current state, the reasons for it, and the command that changes it. */
import type { NodeName } from '@holdfast/base';
import { causeRemovalKey } from './cause-removal.ts';
import { removalsOf, statementsOf } from './cause.ts';
import { afterFixText, explainedFailureText } from './failures.ts';
import type { ScheduleExplanation } from './ledger.ts';
import {
  type ExplanationLine,
  explanationLine,
  fixLines,
  type LineContent,
  linesText,
  type NodeRejection,
  rejectionText,
  remarkLine,
} from './line.ts';
import { nodeAnswerLines } from './node-answer.ts';
import {
  type ExplainedPart,
  rejectedStandings,
  type ResourceScheduleExplanation,
} from './resource-explanation.ts';
import type { RoleStanding } from './roles.ts';
import type { NodeStanding } from './standing.ts';

/** Maximum number of lines about nodes. With the state, role and command lines, the total is six. */
const NODE_LINES_MAX = 3;
const FAILURE_LINES_MAX = 4;

/**
 * Explains the resource with this name or, if there is none, the node with this name. Returns undefined if neither
 * exists. `withFailures` adds the exit reasons.
 */
export function scheduleAnswer(
  ledger: ScheduleExplanation,
  name: string,
  withFailures = false,
): string | undefined {
  const lines = scheduleAnswerLines(ledger, name, withFailures);
  return lines && linesText(lines);
}

/** Returns the lines of `scheduleAnswer` as structured data. */
export function scheduleAnswerLines(
  ledger: ScheduleExplanation,
  name: string,
  withFailures = false,
): readonly ExplanationLine[] | undefined {
  const found = ledger.explain(name);
  if (found !== undefined) return answerLines(found, withFailures);
  const node = ledger.explainNode(name);
  return node && nodeAnswerLines(node);
}

function answerLines(
  resource: ResourceScheduleExplanation,
  withFailures: boolean,
): readonly ExplanationLine[] {
  const reasons = troubleLines(resource) ?? [
    ...roleLines(resource).slice(0, 1),
    ...placeLines(resource, rejectedStandings(resource.standings, resource.parts)),
  ];
  const ending = withFailures ? failureLines(resource) : fixLines(resource.wayOut);
  return [resourceStateLine(resource), ...reasons, ...ending];
}

function failureLines({
  id,
  failures,
  wayOut,
}: ResourceScheduleExplanation): readonly ExplanationLine[] {
  const shown = failures
    .slice(0, FAILURE_LINES_MAX)
    .map((each) => remarkLine(1, explainedFailureText(each)));
  const more =
    failures.length > shown.length
      ? [remarkLine(1, `to see more failures of ${id}: crm status`)]
      : [];
  const needsFix = failures.some(({ hasReason }) => hasReason);
  if (failures.length === 0 || wayOut?.hasCleanup === true)
    return [...shown, ...more, ...fixLines(wayOut, needsFix)];
  const cleanup = [...new Set(failures.map((each) => each.cleanup))].join('; ');
  const clear = remarkLine(
    0,
    `To clear the failure: ${needsFix ? afterFixText(cleanup) : cleanup}`,
  );
  return [...shown, ...more, clear, ...fixLines(wayOut)];
}

/** Returns the lines that describe a problem, or undefined if the resource is running and managed. */
function troubleLines(
  resource: ResourceScheduleExplanation,
): readonly ExplanationLine[] | undefined {
  const { parts, standings, variant } = resource;
  const left = leftLines(resource);
  if (left.length > 0) return left;
  const isRunning = parts.some(({ next }) => next !== undefined);
  const first = parts.find(({ next, stoppedBy }) => next === undefined && stoppedBy.length > 0);
  if (first === undefined || (isRunning && variant !== 'group')) return undefined;
  const causes = statementsOf(first.stoppedBy);
  const line = explanationLine(1, {
    kind: 'cannot-run',
    causes,
    ...(isRunning && { part: first.id }),
  });
  if (standings.some(({ isAssigned }) => isAssigned)) return [line];
  // The line above covers the node with the fewest obstacles. Other nodes may be excluded for different reasons.
  const told = new Set(removalsOf(first.stoppedBy).map(causeRemovalKey));
  const others = rejectedStandings(standings, parts).filter(({ barriers }) => {
    const own = new Set(removalsOf(barriers).map(causeRemovalKey));
    return own.size > 0 && ![...told].every((key) => own.has(key));
  });
  return [line, ...placeLines(resource, others)];
}

/** Returns the lines that explain why the resource is left untouched: it is unmanaged or cannot be stopped. */
export function leftLines({
  parts,
  unmanagedBy,
}: ResourceScheduleExplanation): readonly ExplanationLine[] {
  if (unmanagedBy.length > 0) {
    const left = parts.filter(({ isManaged }) => !isManaged).map(({ id }) => id);
    const named = left.length < parts.length && { parts: left };
    return [explanationLine(1, { kind: 'unmanaged', causes: statementsOf(unmanagedBy), ...named })];
  }
  const kept = parts.find(({ keptBy }) => keptBy.length > 0);
  if (kept === undefined) return [];
  const named = parts.length > 1 && { part: { id: kept.id, node: kept.next ?? '' } };
  return [explanationLine(1, { kind: 'cannot-stop', causes: statementsOf(kept.keptBy), ...named })];
}

export function resourceStateLine({ id, parts }: ResourceScheduleExplanation): ExplanationLine {
  const promoted = parts.filter(({ isPromoted, next }) => isPromoted && next !== undefined);
  const now = placesOf(parts, ({ active }) => active);
  return explanationLine(0, {
    kind: 'resource-state',
    resource: id,
    now,
    next: placesOf(parts, ({ places }) => places),
    promoted: placesOf(promoted, ({ places }) => places),
    isUnknown: now.length > 0 && parts.every(({ active, lost }) => lost.length === active.length),
  });
}

function placesOf(
  parts: readonly ExplainedPart[],
  placed: (part: ExplainedPart) => readonly NodeName[],
): readonly NodeName[] {
  return [...new Set(parts.flatMap(placed))].sort();
}

/** Returns one line per reason, listing all nodes that the reason applies to. */
function placeLines(
  resource: ResourceScheduleExplanation,
  others: readonly NodeStanding[],
): readonly ExplanationLine[] {
  const byReason = new Map<string, LineContent & { kind: 'not-on' }>();
  for (const standing of others) {
    const reason = whyNotThere(standing, resource);
    const key = rejectionText(reason);
    const nodes = [...(byReason.get(key)?.nodes ?? []), standing.node];
    byReason.set(key, { kind: 'not-on', nodes, reason });
  }
  const lines = [...byReason.values()].map((content) => explanationLine(1, content));
  if (lines.length <= NODE_LINES_MAX) return lines;
  const more = lines.length - NODE_LINES_MAX + 1;
  return [
    ...lines.slice(0, NODE_LINES_MAX - 1),
    remarkLine(1, `to see ${more} more reasons for other nodes: crm explain --all ${resource.id}`),
  ];
}

export function whyNotThere(
  { barriers, weakerBy, isBelowZero, score = 0, wish }: NodeStanding,
  { standings, parts }: ResourceScheduleExplanation,
): NodeRejection {
  const best = standings.find(({ isAssigned }) => isAssigned);
  if (barriers.length > 0) {
    const causes = statementsOf(barriers);
    return isBelowZero ? { kind: 'below-zero', score, causes } : { kind: 'barred', causes };
  }
  if (best === undefined) return { kind: 'unassigned' };
  if (wish < best.wish)
    return { kind: 'lower-score', score: wish, best: best.wish, causes: statementsOf(weakerBy) };
  const isActive = parts.some(({ active }) => active.includes(best.node));
  return { kind: 'tie', node: best.node, isActive };
}

/**
 * Explains why the other instances are not promoted. A previously promoted instance comes first, then the rest by
 * descending score.
 */
export function roleLines({
  roles,
  unmanagedBy,
}: ResourceScheduleExplanation): readonly ExplanationLine[] {
  if (unmanagedBy.length > 0) return [];
  const promoted = roles.filter(({ isPromoted }) => isPromoted).sort((a, b) => a.score - b.score);
  return roles
    .filter(({ node }) => !promoted.some((each) => each.node === node))
    .sort((a, b) => Number(b.wasPromoted) - Number(a.wasPromoted) || b.score - a.score)
    .map((standing) => explanationLine(1, whyNotPromoted(standing, promoted)));
}

function whyNotPromoted(
  { node, score, barriers }: RoleStanding,
  promoted: readonly RoleStanding[],
): LineContent {
  const weakest = promoted.find((each) => each.score >= score);
  if (barriers.length > 0) return { kind: 'not-promotable', node, causes: statementsOf(barriers) };
  if (score < 0 || weakest === undefined)
    return { kind: 'not-promotable', node, causes: [{ kind: 'rule', rule: 'not-promotable' }] };
  return { kind: 'outscored', node, score, promoted: { node: weakest.node, score: weakest.score } };
}
