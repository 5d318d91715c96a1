/** Converts the lines of an explanation into the claims that a reader would take from them. No line is skipped. */
import type {
  CauseStatement,
  ExplanationLine,
  LineContent,
  NodeRejection,
} from '@holdfast/scheduler';
import { readCommand } from './commands.ts';
import { INFINITE } from './decision.ts';
import type { NamedElement } from './elements.ts';
import { type Phrase, readPhrase, readPhrases } from './phrases.ts';

/**
 * The outcome that would hold without the causes named in a line. `node` or `resource` is empty if it does not apply.
 */
export type Goal = {
  readonly kind:
    | 'runs'
    /** For a cloned resource, one more instance runs. */
    | 'part-runs'
    | 'may-run-there'
    | 'is-there'
    /** The resource's score on that node is as high as on its current node. */
    | 'as-good'
    | 'may-be-promoted'
    | 'managed'
    | 'stoppable'
    | 'available'
    | 'not-fenced';
  readonly resource: string;
  readonly node: string;
};

type Place = { readonly resource: string; readonly node: string };
export type SumKind = 'score' | 'promotion';

export type ClaimBody =
  | { readonly kind: 'unknown' }
  | { readonly kind: 'causes'; readonly goal: Goal; readonly phrases: readonly Phrase[] }
  | {
      readonly kind: 'way-out';
      readonly goal: Goal;
      readonly commands: readonly NamedElement[];
      readonly isEnough: boolean;
    }
  | ({
      /** The cause contributes `amount` to the score or the promotion score. */
      readonly kind: 'term';
      readonly sum: SumKind;
      readonly amount: number;
      readonly phrase: Phrase;
      /** The scores with and without the cause, if the line states them. */
      readonly tried: readonly number[] | undefined;
    } & Place)
  /** `scores` holds the score on that node and on the chosen node, or is empty if they are claimed to be equal. */
  | ({ readonly kind: 'weaker'; readonly scores: readonly number[] } & Place)
  | ({ readonly kind: 'below-zero'; readonly score: number } & Place)
  | ({ readonly kind: 'less-promoted'; readonly other: string; readonly scores: number[] } & Place)
  /** Statements about current and future placement and about actions, which name no cause. */
  | Line<'resource-state' | 'node-state' | 'part' | 'action' | 'blocked-by' | 'after'>
  | { readonly kind: 'fence'; readonly node: string; readonly op: string };

export type Line<Kind> = LineContent & { readonly kind: Kind };

export type Claim = ClaimBody & { readonly line: string };

/** The subject of the explanation, and the goal of its first line with causes. */
type Context = { readonly subject: string; goal: Goal | undefined };

const UNKNOWN = { kind: 'unknown' } as const;

export function readClaims(lines: readonly ExplanationLine[]): readonly Claim[] {
  const [first] = lines;
  const resource = first?.kind === 'resource-state' ? first.resource : '';
  const context: Context = {
    subject: first?.kind === 'node-state' ? first.node : resource,
    goal: undefined,
  };
  return lines.flatMap((line) => {
    const bodies = readLine(line, context);
    context.goal ??= bodies.find((body) => body.kind === 'causes')?.goal;
    return bodies.map((body) => ({ ...body, line: line.text }));
  });
}

function readLine(line: LineContent, context: Context): readonly ClaimBody[] {
  const { subject: resource } = context;
  switch (line.kind) {
    case 'remark':
      return [];
    case 'resource-state':
    case 'node-state':
    case 'action':
    case 'blocked-by':
    case 'after':
      return [line];
    case 'cannot-run':
      return line.part === undefined
        ? [causes('runs', { resource, node: '' }, line.causes)]
        : [causes('part-runs', { resource: line.part, node: '' }, line.causes)];
    case 'unmanaged':
      return [causes('managed', { resource, node: '' }, line.causes)];
    case 'cannot-stop':
      return [causes('stoppable', { resource, node: '' }, line.causes)];
    case 'unavailable':
      return [causes('available', { resource: '', node: context.subject }, line.causes)];
    case 'fence': {
      const node = line.node ?? context.subject;
      return [
        { kind: 'fence', node, op: line.op },
        causes('not-fenced', { resource: '', node }, line.causes),
      ];
    }
    case 'not-on':
      return line.nodes.flatMap((node) => readRejection(line.reason, { resource, node }));
    case 'not-promotable':
      return [causes('may-be-promoted', { resource, node: line.node }, line.causes)];
    case 'outscored': {
      const { node, score, promoted } = line;
      const scores = [score, promoted.score].map(shown);
      return [
        score <= promoted.score
          ? { kind: 'less-promoted', resource, node, other: promoted.node, scores }
          : UNKNOWN,
      ];
    }
    case 'part':
      return line.causes.length === 0
        ? [line]
        : [line, causes('part-runs', { resource: line.id, node: '' }, line.causes)];
    case 'term':
      return [readTerm(line, resource)];
    case 'fix':
      return [readFix(line, context)];
  }
}

/** Returns a score as a reader sees it, limited to INFINITY. */
function shown(score: number): number {
  return Math.max(-INFINITE, Math.min(INFINITE, score));
}

function causes(
  kind: Goal['kind'],
  place: Place,
  statements: readonly CauseStatement[],
): ClaimBody {
  const phrases = readPhrases(statements, place.node);
  return phrases === undefined ? UNKNOWN : { kind: 'causes', goal: { kind, ...place }, phrases };
}

function readRejection(reason: NodeRejection, place: Place): readonly ClaimBody[] {
  switch (reason.kind) {
    case 'barred':
      return [causes('may-run-there', place, reason.causes)];
    case 'below-zero':
      if (reason.score >= 0) return [UNKNOWN];
      return [
        { kind: 'below-zero', ...place, score: reason.score },
        causes('may-run-there', place, reason.causes),
      ];
    case 'lower-score':
      return [
        { kind: 'weaker', ...place, scores: [reason.score, reason.best].map(shown) },
        causes('as-good', place, reason.causes),
      ];
    case 'tie':
      return [{ kind: 'weaker', ...place, scores: [] }];
    case 'unassigned':
      return [UNKNOWN];
  }
}

function readFix({ fix }: Line<'fix'>, context: Context): ClaimBody {
  const goal =
    fix.to === undefined
      ? context.goal
      : ({ kind: 'is-there', resource: context.subject, node: fix.to } as const);
  // The remedy for one cause may consist of several commands.
  const texts = fix.commands.flatMap((text) => text.split('; '));
  const commands = texts.map(readCommand).filter((each) => each !== undefined);
  if (goal === undefined || commands.length < texts.length) return UNKNOWN;
  return { kind: 'way-out', goal, commands, isEnough: fix.isEnough || fix.to !== undefined };
}

function readTerm({ sum, node, amount, cause, tried }: Line<'term'>, resource: string): ClaimBody {
  const phrase = readPhrase(cause, node);
  if (phrase === undefined) return UNKNOWN;
  const scores = tried && [tried.with, tried.without].map(shown);
  return { kind: 'term', sum, resource, node, amount: shown(amount), phrase, tried: scores };
}
