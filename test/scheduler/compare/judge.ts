/** Compares the output of two schedulers for one input, in the same way as the scorer of the recorded cases. */
import type { Outcome } from './reference.ts';

/** Comparison levels, from most to least important. */
export const LEVELS = ['action', 'edge', 'score', 'summary', 'status'] as const;
export type Level = (typeof LEVELS)[number];

/** A line that appears in only one of the two outputs. */
export type Difference = {
  readonly level: Level;
  readonly by: 'ours' | 'reference';
  readonly line: string;
};

export function judge(ours: Outcome, reference: Outcome): readonly Difference[] {
  const [mine, theirs] = [linesOf(ours), linesOf(reference)];
  return LEVELS.flatMap((level) => [
    ...extra(mine[level], theirs[level]).map((line) => ({ level, by: 'ours', line }) as const),
    ...extra(theirs[level], mine[level]).map((line) => ({ level, by: 'reference', line }) as const),
  ]);
}

function linesOf({ dot, scores, summary }: Outcome): Readonly<Record<Level, readonly string[]>> {
  const drawn = dot.split('\n').filter((line) => line.includes('"') && !line.includes('digraph'));
  const told = sections(summary);
  return {
    action: [...new Set(drawn.filter((line) => !line.includes('" -> "')).map(actionText))],
    edge: [...new Set(drawn.filter((line) => line.includes('" -> "')).map(edgeText))],
    score: scores.split('\n').filter(isScore).map(scoreText),
    summary: told.decided,
    status: told.others,
  };
}

/** Converts `"web_start_0 haone" [ style=bold color="green" fontcolor="black"]` to `web_start_0 haone`. */
function actionText(line: string): string {
  const [, name = line, style = '', font = ''] =
    /"(.*?)" \[ ?style ?= ?(\w+) .*fontcolor="(\w+)"/.exec(line) ?? [];
  return `${name}${style === 'bold' ? '' : ' (not run)'}${font === 'orange' ? ' ~' : ''}`;
}

function edgeText(line: string): string {
  const [, first = line, then = '', style = ''] =
    /"(.*?)" -> "(.*?)" \[ ?style ?= ?(\w+)/.exec(line) ?? [];
  return `${first} -> ${then}${style === 'bold' ? '' : ' (not waited for)'}`;
}

/**
 * Returns true for a score line. Promotion scores of unassigned instances are skipped because their wording differs
 * between versions.
 */
function isScore(line: string): boolean {
  return line.includes(' score ') && !/promotion score (on none|\(inactive\)):/.test(line);
}

/** Normalizes a score line and removes its function name prefix, which differs between versions. */
function scoreText(line: string): string {
  return line
    .trim()
    .replace(/^\w+: /, '')
    .replace(/\s+/g, ' ');
}

function sections(summary: string): { decided: readonly string[]; others: readonly string[] } {
  const lines = summary.split('\n').map(newerWords);
  const from = lines.indexOf('Transition Summary:');
  const to = lines.findIndex((line) => line.startsWith('Executing Cluster Transition:'));
  const isSaid = (line: string): boolean => line !== '' && !/^(Using the|Setting eff)/.test(line);
  return {
    decided: lines.slice(from, to < 0 ? undefined : to).filter(isSaid),
    others: [...lines.slice(0, Math.max(0, from)), ...lines.slice(to)].filter(isSaid),
  };
}

/** Normalizes wording that differs between versions but has the same meaning (docs/internals/spec/scheduler-b.md, B10.3). */
function newerWords(line: string): string {
  return line
    .replace(/\s+/g, ' ')
    .replace(/\bmaintenance([,)])/, 'unmanaged$1')
    .replace('(unmanaged, disabled)', '(disabled, unmanaged)')
    .replace(/\((not installed|invalid parameter)\)/i, (text) => text.toLowerCase())
    .replace(/(Injecting attribute last-failure-.*=)\d+/, '$1NOW')
    .replace('termination was requested', 'fencing was requested')
    .replace(/ due to (unmigrateable|unrunnable) (\S+) stop/, ' due to unrunnable $2 stop')
    .trim();
}

/** Returns the multiset difference: the lines of `some` that are not matched by a line of `others`. */
function extra(some: readonly string[], others: readonly string[]): readonly string[] {
  const left = new Map<string, number>();
  for (const line of others) left.set(line, (left.get(line) ?? 0) + 1);
  return some.filter((line) => {
    const count = left.get(line) ?? 0;
    left.set(line, count - 1);
    return count <= 0;
  });
}
