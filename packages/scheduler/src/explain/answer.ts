/** Formats the short explanation: the current state, the reasons for it, and the command that changes it. */
import type { NodeName } from '@holdfast/base';
import { causeRemovalKey } from './cause-removal.ts';
import { causesText, removalsOf } from './cause.ts';
import { afterFixText, explainedFailureText } from './failures.ts';
import type { ScheduleExplanation } from './ledger.ts';
import { nodeAnswerLines } from './node-answer.ts';
import {
  type ExplainedPart,
  rejectedStandings,
  type ResourceScheduleExplanation,
} from './resource-explanation.ts';
import type { RoleStanding } from './roles.ts';
import type { NodeStanding } from './standing.ts';
import { wayOutLines } from './ways-out.ts';

const INFINITE = 1_000_000;
/** Maximum number of lines about nodes. With the state, role and command lines, the total is six. */
const NODE_LINES_MAX = 3;
const FAILURE_LINES_MAX = 4;

/** Explains a resource, or else a node; undefined if there is neither. `withFailures` adds the exit reasons. */
export function scheduleAnswer(
  ledger: ScheduleExplanation,
  name: string,
  withFailures = false,
): string | undefined {
  const found = ledger.explain(name);
  if (found !== undefined) return `${answerLines(found, withFailures).join('\n')}\n`;
  const node = ledger.explainNode(name);
  return node === undefined ? undefined : `${nodeAnswerLines(node).join('\n')}\n`;
}

function answerLines(
  resource: ResourceScheduleExplanation,
  withFailures: boolean,
): readonly string[] {
  const reasons = troubleLines(resource) ?? [
    ...roleLines(resource).slice(0, 1),
    ...placeLines(resource, rejectedStandings(resource.standings, resource.parts)),
  ];
  const ending = withFailures ? failureLines(resource) : wayOutLines(resource.wayOut);
  return [describeResourceState(resource), ...reasons, ...ending];
}

function failureLines({ id, failures, wayOut }: ResourceScheduleExplanation): readonly string[] {
  const shown = failures
    .slice(0, FAILURE_LINES_MAX)
    .map((each) => `  ${explainedFailureText(each)}`);
  const more = failures.length > shown.length ? [`  more failures of ${id}: crm status`] : [];
  const needsFix = failures.some(({ hasReason }) => hasReason);
  if (failures.length === 0 || wayOut?.hasCleanup === true)
    return [...shown, ...more, ...wayOutLines(wayOut, needsFix)];
  const cleanup = [...new Set(failures.map((each) => each.cleanup))].join('; ');
  const clear = `To clear the failure: ${needsFix ? afterFixText(cleanup) : cleanup}`;
  return [...shown, ...more, clear, ...wayOutLines(wayOut)];
}

/** Returns the lines that describe a problem, or undefined if the resource is running and managed. */
function troubleLines(resource: ResourceScheduleExplanation): readonly string[] | undefined {
  const { parts, standings, variant } = resource;
  const left = leftLines(resource);
  if (left.length > 0) return left;
  const isRunning = parts.some(({ next }) => next !== undefined);
  const first = parts.find(({ next, stoppedBy }) => next === undefined && stoppedBy.length > 0);
  if (first === undefined || (isRunning && variant !== 'group')) return undefined;
  const line = `  ${isRunning ? first.id : 'it'} cannot run: ${causesText(first.stoppedBy)}`;
  if (standings.some(({ isAssigned }) => isAssigned)) return [line];
  // That line covers the node with the fewest obstacles. Other nodes may be excluded for different reasons.
  const told = new Set(removalsOf(first.stoppedBy).map(causeRemovalKey));
  const others = rejectedStandings(standings, parts).filter(({ barriers }) => {
    const own = new Set(removalsOf(barriers).map(causeRemovalKey));
    return own.size > 0 && ![...told].every((key) => own.has(key));
  });
  return [line, ...placeLines(resource, others)];
}

/** Returns the lines that explain why the resource is left as it is: it is unmanaged or cannot be stopped. */
export function leftLines({ parts, unmanagedBy }: ResourceScheduleExplanation): readonly string[] {
  if (unmanagedBy.length > 0) {
    const left = parts.filter(({ isManaged }) => !isManaged).map(({ id }) => id);
    const subject = left.length === parts.length ? 'it' : listOf(left);
    return [`  the cluster does not manage ${subject}: ${causesText(unmanagedBy)}`];
  }
  const kept = parts.find(({ keptBy }) => keptBy.length > 0);
  if (kept === undefined) return [];
  const subject = parts.length === 1 ? 'it' : kept.id;
  const place = parts.length === 1 ? 'there' : `on ${kept.next ?? ''}`;
  return [`  ${subject} cannot be stopped ${place}: ${causesText(kept.keptBy)}`];
}

export function describeResourceState({ id, parts }: ResourceScheduleExplanation): string {
  const now = placesOf(parts, ({ active }) => active);
  const next = placesOf(parts, ({ places }) => places);
  const promoted = parts.filter(({ isPromoted, next: node }) => isPromoted && node !== undefined);
  const roles =
    promoted.length === 0
      ? ''
      : `, promoted on ${listOf(placesOf(promoted, ({ places }) => places))}`;
  if (now.length === 0) {
    return next.length === 0
      ? `${id} is stopped`
      : `${id} is stopped; it will start on ${listOf(next)}${roles}`;
  }
  const isUnknown = parts.every(({ active, lost }) => lost.length === active.length);
  const runs = `${id} ${isUnknown ? 'may still be running' : 'runs'} on ${listOf(now)}`;
  if (next.length === 0) return `${runs}; it will stop`;
  if (next.join() === now.join()) return `${runs}${roles}`;
  return `${runs}; it will run on ${listOf(next)}${roles}`;
}

function placesOf(
  parts: readonly ExplainedPart[],
  placed: (part: ExplainedPart) => readonly NodeName[],
): readonly NodeName[] {
  return [...new Set(parts.flatMap(placed))].sort();
}

function listOf(names: readonly string[]): string {
  return names.length < 2
    ? names.join('')
    : `${names.slice(0, -1).join(', ')} and ${names.at(-1) ?? ''}`;
}

/** Returns one line per reason, listing all nodes that the reason applies to. */
function placeLines(
  resource: ResourceScheduleExplanation,
  others: readonly NodeStanding[],
): readonly string[] {
  const byReason = new Map<string, NodeName[]>();
  for (const standing of others) {
    const reason = whyNotThere(standing, resource);
    byReason.set(reason, [...(byReason.get(reason) ?? []), standing.node]);
  }
  const lines = [...byReason].map(([reason, nodes]) => `  not on ${nodes.join(', ')}: ${reason}`);
  if (lines.length <= NODE_LINES_MAX) return lines;
  const more = lines.length - NODE_LINES_MAX + 1;
  return [
    ...lines.slice(0, NODE_LINES_MAX - 1),
    `  ${more} more reasons for other nodes: crm explain --all ${resource.id}`,
  ];
}

export function whyNotThere(
  { barriers, weakerBy, isBelowZero, score = 0, wish }: NodeStanding,
  { standings, parts }: ResourceScheduleExplanation,
): string {
  const best = standings.find(({ isAssigned }) => isAssigned);
  if (barriers.length > 0) {
    const why = causesText(barriers);
    return isBelowZero ? `its score there is below 0 (${score}): ${why}` : why;
  }
  if (best === undefined) return 'it is not assigned to any node';
  if (wish < best.wish) {
    const sums = `${formatScheduleScore(wish)} vs. ${formatScheduleScore(best.wish)}`;
    return `its score there is lower (${sums}): ${causesText(weakerBy)}`;
  }
  const stays = parts.some(({ active }) => active.includes(best.node));
  const why = stays ? 'where it is already running' : 'which runs fewer resources or sorts first';
  return `same score as ${best.node}, ${why}`;
}

/**
 * Explains why the other instances are not promoted. A previously promoted instance comes first, then the rest by
 * descending score.
 */
export function roleLines({ roles, unmanagedBy }: ResourceScheduleExplanation): readonly string[] {
  if (unmanagedBy.length > 0) return [];
  const promoted = roles.filter(({ isPromoted }) => isPromoted).sort((a, b) => a.score - b.score);
  return roles
    .filter(({ node }) => !promoted.some((each) => each.node === node))
    .sort((a, b) => Number(b.wasPromoted) - Number(a.wasPromoted) || b.score - a.score)
    .map((standing) => `  not promoted on ${standing.node}: ${whyNotPromoted(standing, promoted)}`);
}

function whyNotPromoted(
  { score, barriers }: RoleStanding,
  promoted: readonly RoleStanding[],
): string {
  const weakest = promoted.find((each) => each.score >= score);
  if (barriers.length > 0) return causesText(barriers);
  if (score < 0 || weakest === undefined) return 'it is not eligible for promotion';
  const sums = `${formatScheduleScore(score)} vs. ${formatScheduleScore(weakest.score)}`;
  if (score === weakest.score)
    return `its promotion score is the same as on ${weakest.node} (${sums})`;
  return `its promotion score is lower than on ${weakest.node} (${sums})`;
}

export function formatScheduleScore(score: number): string {
  if (score >= INFINITE) return 'INFINITY';
  return score <= -INFINITE ? '-INFINITY' : String(score);
}
