/** Explains why a node is fenced. */
import type { NodeName } from '@holdfast/base';
import type { ScheduleCalculation } from '../calculate.ts';
import { statementsOf } from './cause.ts';
import { fenceCauseOf } from './node-causes.ts';
import { nodeCalled } from './questions.ts';
import type { CauseStatement } from './statement.ts';
import { statementsText, statementText } from './statement-text.ts';
import { type ScheduleQuestion, sufficientCauses } from './sufficient-causes.ts';
import type { ScheduleTrials } from './trials.ts';

export type ScheduledFenceReason = {
  readonly node: NodeName;
  readonly op: string;
  readonly causes: readonly CauseStatement[];
  /** The causes as text. */
  readonly why: string;
};

const NEVER_JOINED: CauseStatement = { kind: 'rule', rule: 'never-joined' };

/** Returns the scheduled fencing actions, each with the first reason that was found. */
export function scheduledFenceReasons({
  work,
  cluster,
}: ScheduleCalculation): readonly ScheduledFenceReason[] {
  return work.actions.flatMap(({ task, isOptional, node, meta, reason }) => {
    if (task !== 'stonith' || isOptional || node === undefined) return [];
    const unseen = node.kind === 'member' && !node.isSeen ? NEVER_JOINED : undefined;
    const other = { kind: 'fence-reason', reason: reason ?? 'node is unclean' } as const;
    const cause = fenceCauseOf(cluster, node)?.statement ?? unseen ?? other;
    return [
      {
        node: node.name,
        op: meta.get('stonith_action') ?? 'reboot',
        causes: [cause],
        why: statementText(cause),
      },
    ];
  });
}

/** Returns the node's fencing action with all of its reasons, or undefined if the node will not be fenced. */
export function triedFenceReason(
  trials: ScheduleTrials,
  name: string,
): ScheduledFenceReason | undefined {
  const fence = fenceIn(trials.calculation, name);
  if (fence === undefined) return undefined;
  const isSpared: ScheduleQuestion = (calculation) => {
    const { cluster } = calculation;
    const node = nodeCalled(cluster, name);
    const isOpen = fenceIn(calculation, name)?.op !== fence.op;
    const cause = isOpen || node === undefined ? undefined : fenceCauseOf(cluster, node);
    return { isOpen, causes: cause === undefined ? [] : [cause] };
  };
  const causes = statementsOf(sufficientCauses(trials, isSpared));
  return causes.length === 0 ? fence : { ...fence, causes, why: statementsText(causes) };
}

/** Finds the node's fencing action. Ignores `on` (unfencing), which only grants access to storage. */
function fenceIn(calculation: ScheduleCalculation, name: string): ScheduledFenceReason | undefined {
  return scheduledFenceReasons(calculation).find(({ node, op }) => node === name && op !== 'on');
}
