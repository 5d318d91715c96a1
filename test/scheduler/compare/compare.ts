/** Runs both schedulers on one input and reports the differences that the Pacemaker version does not explain. */
import { errorMessage } from '@holdfast/base';
import { simulate } from '@holdfast/scheduler';
import type { Tree } from '../tree.ts';
import { textOf } from './bases.ts';
import { type Difference, judge, type Level, LEVELS } from './judge.ts';
import { isAnotherInstance, known } from './known.ts';
import { askReference, type Outcome } from './reference.ts';

export type Compared =
  | { readonly kind: 'refused' }
  | { readonly kind: 'same' }
  /** The difference is listed in the table of known differences. */
  | { readonly kind: 'known'; readonly name: string }
  | { readonly kind: 'different'; readonly differences: readonly Difference[] };

export type Asked = {
  readonly root: Tree;
  /** Working directory, which only one comparison may use at a time. */
  readonly folder: string;
  /** The levels to compare. The others are known to differ between versions. */
  readonly levels?: readonly Level[];
};

export async function compare({ root, folder, levels = LEVELS }: Asked): Promise<Compared> {
  const text = textOf(root);
  const wantsSummary = levels.some((level) => level === 'summary' || level === 'status');
  const reference = await askReference({ text, folder, wantsSummary });
  if (reference === undefined) return { kind: 'refused' };
  const ours = decide(text, wantsSummary);
  if (typeof ours === 'string') {
    return { kind: 'different', differences: [{ level: 'action', by: 'ours', line: ours }] };
  }
  const differences = judge(ours, reference).filter(({ level }) => levels.includes(level));
  if (differences.length === 0) return { kind: 'same' };
  const unexplained = differences.filter((each) => known(each, root) === undefined);
  if (isAnotherInstance(unexplained)) {
    return { kind: 'known', name: 'instances that stay' };
  }
  if (unexplained.length > 0) return { kind: 'different', differences: unexplained };
  const [first] = differences;
  return { kind: 'known', name: first === undefined ? '' : (known(first, root) ?? '') };
}

/** Returns Holdfast's result, or an error message if the scheduler throws. */
function decide(text: string, wantsSummary: boolean): Outcome | string {
  try {
    return simulate(text, {
      want: ['dot', 'scores', ...(wantsSummary ? ['summary'] : [])],
    });
  } catch (error) {
    return `broke: ${errorMessage(error)}`;
  }
}
