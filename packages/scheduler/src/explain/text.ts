/** Formats the full explanation of the decision for one resource. */
import {
  describeResourceState,
  formatScheduleScore,
  leftLines,
  roleLines,
  whyNotThere,
} from './answer.ts';
import { causesText } from './cause.ts';
import type { ScheduleExplanation } from './ledger.ts';
import { rejectedStandings, type ResourceScheduleExplanation } from './resource-explanation.ts';
import type { ExplainedTerm } from './score-terms.ts';

const TRIED =
  '  "tried": the score with and without a cause that also has indirect effects; other infinite causes are ignored';

/** Returns the full explanation, or undefined if no resource has this name. */
export function explainText(ledger: ScheduleExplanation, name: string): string | undefined {
  const found = ledger.explainAll(name);
  if (found === undefined) return undefined;
  const fences = [...new Set(ledger.fences.map(({ node }) => node))]
    .flatMap((node) => ledger.explainNode(node)?.fence ?? [])
    .map(({ node, op, why }) => `${node} will be fenced (${op}): ${why}`);
  const terms = [...found.standings, ...found.roles].flatMap((each) => each.terms);
  const lines = [
    describeResourceState(found),
    ...leftLines(found),
    ...partLines(found),
    ...roleLines(found),
    ...roleTermLines(found),
    ...placeLines(found),
    ...termLines(found),
    ...(terms.some(({ tried }) => tried !== undefined) ? [TRIED] : []),
    ...actionLines(found),
    ...fences,
  ];
  return `${lines.join('\n')}\n`;
}

function partLines({ parts, unmanagedBy }: ResourceScheduleExplanation): readonly string[] {
  const whyStopped = ({ next, stoppedBy }: (typeof parts)[number]): string =>
    next === undefined && unmanagedBy.length === 0 ? causesText(stoppedBy) : '';
  if (parts.length < 2) {
    return parts.map(whyStopped).flatMap((why) => (why === '' ? [] : `  it cannot run: ${why}`));
  }
  return [
    '  Members and instances:',
    ...parts.map((part) => {
      const { id, next, isPromoted } = part;
      const why = whyStopped(part);
      if (next === undefined) return `    ${id}: stopped${why === '' ? '' : `: ${why}`}`;
      return `    ${id}: on ${next}${isPromoted ? ', promoted' : ''}`;
    }),
  ];
}

function roleTermLines({ roles, unmanagedBy }: ResourceScheduleExplanation): readonly string[] {
  if (unmanagedBy.length > 0) return [];
  const lines = roles.flatMap(({ node, terms }) => terms.map((term) => termLine(node, term)));
  return lines.length === 0 ? [] : ['  Promotion score breakdown:', ...lines];
}

function termLine(node: string, { amount, cause, tried }: ExplainedTerm): string {
  const signed = `${amount > 0 ? '+' : ''}${formatScheduleScore(amount)}`;
  const line = `    ${node}  ${signed.padStart(9)}  ${cause.text}`;
  if (tried === undefined) return line;
  return `${line} (tried: ${formatScheduleScore(tried.with)} with it, ${formatScheduleScore(tried.without)} without)`;
}

function placeLines(resource: ResourceScheduleExplanation): readonly string[] {
  const { unmanagedBy, parts, standings } = resource;
  const others = rejectedStandings(standings, parts);
  if (unmanagedBy.length > 0 || others.length === 0) return [];
  return [
    '  Rejected nodes:',
    ...others.map((standing) => `    not on ${standing.node}: ${whyNotThere(standing, resource)}`),
  ];
}

/** Returns the score breakdown. It is omitted for unmanaged and removed resources, whose scores have no effect. */
function termLines({ standings, unmanagedBy }: ResourceScheduleExplanation): readonly string[] {
  const isIdle = standings.every(({ barriers }) => barriers.some(({ id }) => id === 'removed'));
  if (unmanagedBy.length > 0 || isIdle) return [];
  const width = Math.max(0, ...standings.map(({ node }) => node.length));
  const lines = standings.flatMap(({ node, terms }) =>
    terms.map((term) => termLine(node.padEnd(width), term)),
  );
  return lines.length === 0 ? [] : ['  Score breakdown:', ...lines];
}

function actionLines({ actions }: ResourceScheduleExplanation): readonly string[] {
  if (actions.length === 0) return ['  No actions are scheduled.'];
  return [
    '  Actions:',
    ...actions.flatMap(({ action, isDone, why, waitsFor, blockedBy }) => [
      `    ${isDone ? '' : 'BLOCKED: '}${action}: ${why}`,
      ...(blockedBy.length === 0 ? [] : [`      blocked by ${blockedBy.join(', ')}`]),
      ...(waitsFor.length === 0 ? [] : [`      after ${waitsFor.join(', ')}`]),
    ]),
  ];
}
