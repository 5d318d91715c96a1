/** Parses the lines of an explanation into the claims that a reader would take from them. No line is skipped. */
import { readCommand } from './commands.ts';
import { scoreOf } from './decision.ts';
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
  | { readonly kind: 'state' | 'node-state'; readonly subject: string; readonly words: string }
  | { readonly kind: 'part'; readonly part: string; readonly words: string }
  | { readonly kind: 'fence'; readonly node: string; readonly op: string }
  | {
      readonly kind: 'action';
      readonly action: string;
      readonly isDone: boolean;
      readonly why: string;
    }
  | { readonly kind: 'after' | 'held-up'; readonly action: string; readonly others: string[] };

export type Claim = ClaimBody & { readonly line: string };

/** Context established by the preceding lines. */
type Context = { subject: string; sum: SumKind; action: string; goal: Goal | undefined };
type Reader = (words: readonly (string | undefined)[], context: Context) => readonly ClaimBody[];

const UNKNOWN = { kind: 'unknown' } as const;

function causes(kind: Goal['kind'], place: Place, why = ''): ClaimBody {
  const phrases = readPhrases(why, place.node);
  return phrases === undefined ? UNKNOWN : { kind: 'causes', goal: { kind, ...place }, phrases };
}

function about(kind: Goal['kind']): Reader {
  return ([why], { subject }) => [causes(kind, { resource: subject, node: '' }, why)];
}

const HEADINGS =
  /^ {2}(?:Members and instances:|Rejected nodes:|Actions:|No actions are scheduled\.|"tried": [a-z ,;]+|\d+ more reasons for other nodes: crm explain --all \S+)$/;

const LINES: readonly (readonly [RegExp, Reader])[] = [
  [HEADINGS, () => []],
  [
    /^ {2}(?:(Promotion) score|Score) breakdown:$/,
    ([role], context) => {
      context.sum = role === undefined ? 'score' : 'promotion';
      return [];
    },
  ],
  [
    /^(\S+) ((?:runs on|may still be running on|is stopped).*)$/,
    ([subject = '', words = '']) => [{ kind: 'state', subject, words }],
  ],
  [/^(\S+) (runs .*)$/, ([subject = '', words = '']) => [{ kind: 'node-state', subject, words }]],
  [/^ {2}it cannot run: (.+)$/, about('runs')],
  [
    /^ {2}(\S+) cannot run: (.+)$/,
    ([resource = '', why]) => [causes('part-runs', { resource, node: '' }, why)],
  ],
  [/^ {2}the cluster does not manage [^\s,]+(?:(?:,| and) [^\s,]+)*?: (.+)$/, about('managed')],
  [/^ {2}\S+ cannot be stopped (?:there|on \S+): (.+)$/, about('stoppable')],
  [
    /^ {2}it cannot run resources: (.+)$/,
    ([why], { subject: node }) => [causes('available', { resource: '', node }, why)],
  ],
  [/^(?: {2}it|(\S+)) will be fenced \((\w+)\): (.+)$/, readFence],
  [/^ {2}not promoted on (\S+): (.+)$/, readRole],
  [
    /^ +not on (\S+(?:, \S+)*): (.+)$/,
    ([nodes = '', why = ''], { subject: resource }) =>
      nodes.split(', ').flatMap((node) => readRejection(why, { resource, node })),
  ],
  [/^(?:(Fix)|Partial fix|To have it on (\S+)): (.+)$/, readWayOut],
  [
    /^ {4}(\S+) +([+-](?:INFINITY|\d+)) {2}(.+?)(?: \(tried: (\S+) with it, (\S+) without\))?$/,
    readTerm,
  ],
  [/^ {4}(\S+): (on \S+(?: promoted)?|stopped)(?:(?<=stopped): (.+))?$/, readPart],
  [
    /^ {6}(after|blocked by) (.+)$/,
    ([how, others = ''], { action }) => [
      { kind: how === 'after' ? 'after' : 'held-up', action, others: others.split(', ') },
    ],
  ],
  [
    /^ {4}(BLOCKED: )?((?:Cancel )?\S+_\d+(?: \S+)?|\w+ \S+): (.+)$/,
    ([blocked, action = '', why = ''], context) => {
      context.action = action;
      return [{ kind: 'action', action, isDone: blocked === undefined, why }];
    },
  ],
];

export function readClaims(answer: string): readonly Claim[] {
  const [subject = ''] = answer.split(' ', 1);
  const context: Context = { subject, sum: 'score', action: '', goal: undefined };
  const lines = answer.split('\n').filter((line) => line !== '');
  return lines.flatMap((line) => {
    const [pattern, read] = LINES.find(([each]) => each.test(line)) ?? [];
    const bodies = read?.(pattern?.exec(line)?.slice(1) ?? [], context) ?? [UNKNOWN];
    context.goal ??= bodies.find((body) => body.kind === 'causes')?.goal;
    return bodies.map((body) => ({ ...body, line }));
  });
}

function readRejection(why: string, place: Place): readonly ClaimBody[] {
  const [, own, best = '', less] =
    /^its score there is lower \((\S+) vs\. (\S+)\): (.+)$/.exec(why) ?? [];
  if (own !== undefined) {
    const scores = [scoreOf(own), scoreOf(best)];
    return [{ kind: 'weaker', ...place, scores }, causes('as-good', place, less)];
  }
  if (/^same score as \S+, (?:where|which) [a-z ,]+$/.test(why))
    return [{ kind: 'weaker', ...place, scores: [] }];
  const [, score, against = why] = /^its score there is below 0 \((-\d+)\): (.+)$/.exec(why) ?? [];
  const barrier = causes('may-run-there', place, against);
  return score === undefined
    ? [barrier]
    : [{ kind: 'below-zero', ...place, score: Number(score) }, barrier];
}

function readRole(
  [node = '', why = '']: Parameters<Reader>[0],
  { subject: resource }: Context,
): readonly ClaimBody[] {
  const [, how, other = '', ...numbers] =
    /^its promotion score is (lower than|the same as) on (\S+) \((\S+) vs\. (\S+)\)$/.exec(why) ??
    [];
  if (how === undefined) return [causes('may-be-promoted', { resource, node }, why)];
  const scores = numbers.map(scoreOf);
  const [own = 0, best = 0] = scores;
  const isAsSaid = how === 'lower than' ? own < best : own === best;
  return [isAsSaid ? { kind: 'less-promoted', resource, node, other, scores } : UNKNOWN];
}

function readFence(
  [named, op = '', why]: Parameters<Reader>[0],
  { subject }: Context,
): readonly ClaimBody[] {
  const node = named ?? subject;
  return [{ kind: 'fence', node, op }, causes('not-fenced', { resource: '', node }, why)];
}

function readWayOut(
  [whole, node, line = '']: Parameters<Reader>[0],
  context: Context,
): readonly ClaimBody[] {
  const goal =
    node === undefined
      ? context.goal
      : ({ kind: 'is-there', resource: context.subject, node } as const);
  const read = line.split('; ').map(readCommand);
  const commands = read.filter((each) => each !== undefined);
  if (goal === undefined || commands.length < read.length) return [UNKNOWN];
  return [{ kind: 'way-out', goal, commands, isEnough: (whole ?? node) !== undefined }];
}

function readTerm(
  [node = '', amount = '', why = '', having, lacking = '']: Parameters<Reader>[0],
  { subject: resource, sum }: Context,
): readonly ClaimBody[] {
  const phrase = readPhrase(why, node);
  if (phrase === undefined) return [UNKNOWN];
  const tried = having === undefined ? undefined : [scoreOf(having), scoreOf(lacking)];
  return [{ kind: 'term', sum, resource, node, amount: scoreOf(amount), phrase, tried }];
}

function readPart([part = '', words = '', why]: Parameters<Reader>[0]): readonly ClaimBody[] {
  const place = { kind: 'part', part, words } as const;
  return why === undefined
    ? [place]
    : [place, causes('part-runs', { resource: part, node: '' }, why)];
}
