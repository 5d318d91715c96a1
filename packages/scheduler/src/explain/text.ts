/** Builds the full explanation of the decision for one resource. */
import { leftLines, resourceStateLine, roleLines, whyNotThere } from './answer.ts';
import { statementsOf } from './cause.ts';
import type { ScheduleExplanation } from './ledger.ts';
import { type ExplanationLine, explanationLine, linesText, remarkLine } from './line.ts';
import { rejectedStandings, type ResourceScheduleExplanation } from './resource-explanation.ts';
import type { ExplainedTerm } from './score-terms.ts';

type Lines = readonly ExplanationLine[];

const TRIED =
  '"tried" shows the score with and without a cause that also has indirect effects; other causes with infinite scores are ignored';

/** Returns the full explanation, or undefined if no resource has this name. */
export function explainText(ledger: ScheduleExplanation, name: string): string | undefined {
  const lines = explainLines(ledger, name);
  return lines && linesText(lines);
}

/** Returns the lines of `explainText` as structured data. */
export function explainLines(ledger: ScheduleExplanation, name: string): Lines | undefined {
  const found = ledger.explainAll(name);
  if (found === undefined) return undefined;
  const fences = [...new Set(ledger.fences.map(({ node }) => node))]
    .flatMap((node) => ledger.explainNode(node)?.fence ?? [])
    .map(({ node, op, causes }) => explanationLine(0, { kind: 'fence', node, op, causes }));
  const terms = [...found.standings, ...found.roles].flatMap((each) => each.terms);
  return [
    resourceStateLine(found),
    ...leftLines(found),
    ...partLines(found),
    ...roleLines(found),
    ...roleTermLines(found),
    ...placeLines(found),
    ...termLines(found),
    ...(terms.some(({ tried }) => tried !== undefined) ? [remarkLine(1, TRIED)] : []),
    ...actionLines(found),
    ...fences,
  ];
}

function section(heading: string, lines: Lines): Lines {
  return lines.length === 0 ? [] : [remarkLine(1, heading), ...lines];
}

function partLines({ parts, unmanagedBy }: ResourceScheduleExplanation): Lines {
  const lines = parts.flatMap(({ id, next, isPromoted, stoppedBy }) => {
    const causes = next === undefined && unmanagedBy.length === 0 ? statementsOf(stoppedBy) : [];
    if (parts.length > 1)
      return explanationLine(2, {
        kind: 'part',
        id,
        node: next,
        isPromoted: isPromoted && next !== undefined,
        causes,
      });
    return causes.length === 0 ? [] : explanationLine(1, { kind: 'cannot-run', causes });
  });
  return parts.length > 1 ? section('Members and instances:', lines) : lines;
}

function roleTermLines({ roles, unmanagedBy }: ResourceScheduleExplanation): Lines {
  if (unmanagedBy.length > 0) return [];
  const lines = roles.flatMap(({ node, terms }) =>
    terms.map((term) => termLine('promotion', node, 0, term)),
  );
  return section('Promotion score breakdown:', lines);
}

function termLine(
  sum: 'score' | 'promotion',
  node: string,
  width: number,
  { amount, cause, tried }: ExplainedTerm,
): ExplanationLine {
  return explanationLine(2, {
    kind: 'term',
    sum,
    node,
    width,
    amount,
    cause: cause.statement,
    tried,
  });
}

function placeLines(resource: ResourceScheduleExplanation): Lines {
  const { unmanagedBy, parts, standings } = resource;
  if (unmanagedBy.length > 0) return [];
  const lines = rejectedStandings(standings, parts).map((standing) =>
    explanationLine(2, {
      kind: 'not-on',
      nodes: [standing.node],
      reason: whyNotThere(standing, resource),
    }),
  );
  return section('Rejected nodes:', lines);
}

/** Returns the score breakdown. It is omitted for unmanaged and removed resources, whose scores have no effect. */
function termLines({ standings, unmanagedBy }: ResourceScheduleExplanation): Lines {
  const isIdle = standings.every(({ barriers }) => barriers.some(({ id }) => id === 'removed'));
  if (unmanagedBy.length > 0 || isIdle) return [];
  const width = Math.max(0, ...standings.map(({ node }) => node.length));
  const lines = standings.flatMap(({ node, terms }) =>
    terms.map((term) => termLine('score', node, width, term)),
  );
  return section('Score breakdown:', lines);
}

function actionLines({ actions }: ResourceScheduleExplanation): Lines {
  if (actions.length === 0) return [remarkLine(1, 'No actions are scheduled.')];
  const lines = actions.flatMap((action) => [
    explanationLine(2, { kind: 'action', action }),
    ...(action.blockedBy.length === 0 ? [] : [explanationLine(3, { kind: 'blocked-by', action })]),
    ...(action.waitsFor.length === 0 ? [] : [explanationLine(3, { kind: 'after', action })]),
  ]);
  return section('Actions:', lines);
}
