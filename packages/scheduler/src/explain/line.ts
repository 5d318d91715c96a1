/** The lines of an explanation as structured data, from which their text is generated. */
import { listOf } from '@holdfast/base';
import type { ActionReason } from './action-reasons.ts';
import type { ExplainedTerm } from './score-terms.ts';
import type { CauseStatement } from './statement.ts';
import { formatScheduleScore, statementsText, statementText } from './statement-text.ts';
import { type ScheduleWayOut, wayOutText } from './ways-out.ts';

type Causes = { readonly causes: readonly CauseStatement[] };

/** The reason why a resource is not placed on a node. */
export type NodeRejection =
  | ({ readonly kind: 'barred' } & Causes)
  | ({ readonly kind: 'below-zero'; readonly score: number } & Causes)
  | ({ readonly kind: 'lower-score'; readonly score: number; readonly best: number } & Causes)
  /** `node` has the same score. `isActive` is set if the resource is already running there. */
  | { readonly kind: 'tie'; readonly node: string; readonly isActive: boolean }
  | { readonly kind: 'unassigned' };

type Placement = { readonly now: readonly string[]; readonly next: readonly string[] };

export type LineContent =
  /** Headings and other lines that make no claim about the decision. */
  | { readonly kind: 'remark'; readonly remark: string }
  /** `isUnknown` is set if the resource is active only on lost nodes. */
  | ({
      readonly kind: 'resource-state';
      readonly resource: string;
      readonly promoted: readonly string[];
      readonly isUnknown: boolean;
    } & Placement)
  | ({ readonly kind: 'node-state'; readonly node: string } & Placement)
  /** `part` and `parts` are absent if the line is about the whole resource. */
  | ({ readonly kind: 'cannot-run'; readonly part?: string } & Causes)
  | ({
      readonly kind: 'cannot-stop';
      readonly part?: { readonly id: string; readonly node: string };
    } & Causes)
  | ({ readonly kind: 'unmanaged'; readonly parts?: readonly string[] } & Causes)
  | ({ readonly kind: 'unavailable' } & Causes)
  /** `node` is absent if it is the node being explained. */
  | ({ readonly kind: 'fence'; readonly node?: string; readonly op: string } & Causes)
  | { readonly kind: 'not-on'; readonly nodes: readonly string[]; readonly reason: NodeRejection }
  | ({ readonly kind: 'not-promotable'; readonly node: string } & Causes)
  | {
      readonly kind: 'outscored';
      readonly node: string;
      readonly score: number;
      readonly promoted: { readonly node: string; readonly score: number };
    }
  /** A member or instance. `node` is undefined if it is stopped. */
  | ({
      readonly kind: 'part';
      readonly id: string;
      readonly node: string | undefined;
      readonly isPromoted: boolean;
    } & Causes)
  | {
      readonly kind: 'term';
      readonly sum: 'score' | 'promotion';
      readonly node: string;
      /** The width of the node column. */
      readonly width?: number;
      readonly amount: number;
      readonly cause: CauseStatement;
      readonly tried?: ExplainedTerm['tried'];
    }
  | { readonly kind: 'action' | 'blocked-by' | 'after'; readonly action: ActionReason }
  /** `needsRepair` is set if the commands will help only after the cause of a failure has been fixed. */
  | { readonly kind: 'fix'; readonly fix: ScheduleWayOut; readonly needsRepair?: boolean };

export type ExplanationLine = LineContent & { readonly text: string };

/** Adds the text to a line. `depth` is its level of indentation. */
export function explanationLine(depth: number, content: LineContent): ExplanationLine {
  return { ...content, text: `${'  '.repeat(depth)}${contentText(content)}` };
}

export function remarkLine(depth: number, remark: string): ExplanationLine {
  return explanationLine(depth, { kind: 'remark', remark });
}

export function fixLines(
  fix: ScheduleWayOut | undefined,
  needsRepair = false,
): readonly ExplanationLine[] {
  return fix === undefined ? [] : [explanationLine(0, { kind: 'fix', fix, needsRepair })];
}

export function linesText(lines: readonly ExplanationLine[]): string {
  return lines.map(({ text }) => `${text}\n`).join('');
}

type Content<Kind extends LineContent['kind']> = LineContent & { readonly kind: Kind };

function contentText(line: LineContent): string {
  const why = 'causes' in line ? statementsText(line.causes) : '';
  switch (line.kind) {
    case 'remark':
      return line.remark;
    case 'resource-state':
      return resourceStateText(line);
    case 'node-state':
      return nodeStateText(line);
    case 'cannot-run':
      return `${line.part ?? 'it'} cannot run: ${why}`;
    case 'cannot-stop':
      return line.part === undefined
        ? `it cannot be stopped there: ${why}`
        : `${line.part.id} cannot be stopped on ${line.part.node}: ${why}`;
    case 'unmanaged':
      return `the cluster does not manage ${listOf(line.parts ?? ['it'])}: ${why}`;
    case 'unavailable':
      return `it cannot run resources: ${why}`;
    case 'fence':
      return `${line.node ?? 'it'} will be fenced (${line.op}): ${why}`;
    case 'not-on':
      return `not on ${line.nodes.join(', ')}: ${rejectionText(line.reason)}`;
    case 'not-promotable':
      return `not promoted on ${line.node}: ${why}`;
    case 'outscored':
      return outscoredText(line);
    case 'part':
      if (line.node === undefined) return `${line.id}: stopped${why === '' ? '' : `: ${why}`}`;
      return `${line.id}: on ${line.node}${line.isPromoted ? ', promoted' : ''}`;
    case 'term':
      return termText(line);
    case 'action':
      return `${line.action.isDone ? '' : 'BLOCKED: '}${line.action.action}: ${line.action.why}`;
    case 'blocked-by':
      return `blocked by ${line.action.blockedBy.join(', ')}`;
    case 'after':
      return `after ${line.action.waitsFor.join(', ')}`;
    case 'fix':
      return wayOutText(line.fix, line.needsRepair === true);
  }
}

function resourceStateText({
  resource,
  now,
  next,
  promoted,
  isUnknown,
}: Content<'resource-state'>): string {
  const roles = promoted.length === 0 ? '' : `, promoted on ${listOf(promoted)}`;
  if (now.length === 0) {
    return next.length === 0
      ? `${resource} is stopped`
      : `${resource} is stopped; it will start on ${listOf(next)}${roles}`;
  }
  const runs = `${resource} ${isUnknown ? 'may still be running' : 'runs'} on ${listOf(now)}`;
  if (next.length === 0) return `${runs}; it will stop`;
  if (next.join() === now.join()) return `${runs}${roles}`;
  return `${runs}; it will run on ${listOf(next)}${roles}`;
}

function nodeStateText({ node, now, next }: Content<'node-state'>): string {
  const runs = `${node} runs ${shortListOf(now)}`;
  const isSame = [...now].sort().join() === [...next].sort().join();
  return isSame ? runs : `${runs}; it will run ${shortListOf(next)}`;
}

const LISTED_MAX = 5;

function shortListOf(names: readonly string[]): string {
  if (names.length === 0) return 'nothing';
  const more = names.length - LISTED_MAX;
  return `${names.slice(0, LISTED_MAX).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}

export function rejectionText(reason: NodeRejection): string {
  switch (reason.kind) {
    case 'barred':
      return statementsText(reason.causes);
    case 'below-zero':
      return `its score there is below 0 (${reason.score}): ${statementsText(reason.causes)}`;
    case 'lower-score':
      return `its score there is lower ${comparison(reason.score, reason.best)}: ${statementsText(reason.causes)}`;
    case 'tie':
      return reason.isActive
        ? `same score as ${reason.node}, where it is already running`
        : `same score as ${reason.node}, which is running fewer resources or comes first in sort order`;
    case 'unassigned':
      return 'it is not assigned to any node';
  }
}

function comparison(score: number, other: number): string {
  return `(${formatScheduleScore(score)} vs. ${formatScheduleScore(other)})`;
}

function outscoredText({ node, score, promoted }: Content<'outscored'>): string {
  const relation = score === promoted.score ? 'the same as' : 'lower than';
  return `not promoted on ${node}: its promotion score is ${relation} on ${promoted.node} ${comparison(score, promoted.score)}`;
}

function termText({ node, width = 0, amount, cause, tried }: Content<'term'>): string {
  const signed = `${amount > 0 ? '+' : ''}${formatScheduleScore(amount)}`;
  const text = `${node.padEnd(width)}  ${signed.padStart(9)}  ${statementText(cause)}`;
  if (tried === undefined) return text;
  return `${text} (tried: ${formatScheduleScore(tried.with)} with it, ${formatScheduleScore(tried.without)} without)`;
}
