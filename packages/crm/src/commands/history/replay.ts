/** Implements `crm history replay`, which recomputes a decision with some of its conditions removed. */
import { epochMs, fail, ok, type Result } from '@holdfast/base';
import { parseXml, readCibElement } from '@holdfast/cib';
import { schedule } from '@holdfast/scheduler';
import type { WholeDecision } from './fetch.ts';
import { withoutCause } from './remove-cause.ts';

export type DecisionReplay = {
  /** The recorded actions. */
  readonly was: readonly string[];
  /** The actions that the replayed decision would take. */
  readonly would: readonly string[];
};

export function replayDecision(
  { decision, xml }: WholeDecision,
  unless: readonly string[],
): Result<DecisionReplay, string> {
  const parsed = parseXml(xml);
  if (!parsed.ok) return fail(`the decision's CIB is corrupt: ${parsed.fault.what}`);
  const now = epochMs(decision.atMs);
  let { cib } = readCibElement(parsed.value);
  for (const cause of unless) {
    const changed = withoutCause(cib, cause, now);
    if (!changed.ok) return changed;
    cib = changed.value;
  }
  return ok({ was: decision.summary, would: schedule({ cib, now }).summary });
}

export function decisionReplayText(
  { was, would }: DecisionReplay,
  unless: readonly string[],
): string {
  const listed = (lines: readonly string[]): readonly string[] =>
    lines.length === 0 ? ['  nothing'] : lines.map((line) => `  ${line}`);
  const isSame = was.join('\n') === would.join('\n');
  const title = unless.length === 0 ? 'Replayed' : `Unless ${unless.join(', and ')}`;
  return [
    'Planned actions:',
    ...listed(was),
    ...(isSame ? [`${title}: no difference.`] : [`${title}:`, ...listed(would)]),
    '',
  ].join('\n');
}
