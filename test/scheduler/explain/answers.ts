/** What an operator reads. The only place that asks why: all else in this folder has the words alone. */
import { assert } from '@holdfast/base';
import { explainText, scheduleAnswer } from '@holdfast/scheduler';
import type { Tree } from '../tree.ts';
import { simulated } from './decision.ts';

/** The short answer, and that of `--all`; of a node there is the short one only. */
export function answersAbout(root: Tree, name: string): readonly [short: string, all: string] {
  const { ledger } = simulated(root, true);
  assert(ledger !== undefined, 'it was asked for');
  return [scheduleAnswer(ledger, name) ?? '', explainText(ledger, name) ?? ''];
}
