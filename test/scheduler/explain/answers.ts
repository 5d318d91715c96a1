/**
 * Produces the explanations that an operator reads. This is the only module in this directory that requests them from
 * the scheduler; all others see only their lines.
 */
import { assert } from '@holdfast/base';
import { explainLines, type ExplanationLine, scheduleAnswerLines } from '@holdfast/scheduler';
import type { Tree } from '../tree.ts';
import { simulated } from './decision.ts';

/** Returns the short explanation and that of `--all`. A node has only the short one. */
export function answersAbout(
  root: Tree,
  name: string,
): readonly [short: readonly ExplanationLine[], all: readonly ExplanationLine[]] {
  const { ledger } = simulated(root, true);
  assert(ledger !== undefined, 'it was asked for');
  return [scheduleAnswerLines(ledger, name) ?? [], explainLines(ledger, name) ?? []];
}
