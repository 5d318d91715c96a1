/** Explains why a node is fenced. */
import type { NodeName } from '@holdfast/base';
import type { ScheduleCalculation } from '../calculate.ts';
import { causesText } from './cause.ts';
import { fenceCauseOf } from './node-causes.ts';
import { nodeCalled } from './questions.ts';
import { type ScheduleQuestion, sufficientCauses } from './sufficient-causes.ts';
import type { ScheduleTrials } from './trials.ts';

export type ScheduledFenceReason = {
  readonly node: NodeName;
  readonly op: string;
  readonly why: string;
};

const NEVER_JOINED = 'it has not joined since the cluster started';

/** Returns the scheduled fencing actions, each with the first reason that was found. */
export function scheduledFenceReasons({
  work,
  cluster,
}: ScheduleCalculation): readonly ScheduledFenceReason[] {
  return work.actions.flatMap(({ task, isOptional, node, meta, reason }) => {
    if (task !== 'stonith' || isOptional || node === undefined) return [];
    const unseen = node.kind === 'member' && !node.isSeen ? NEVER_JOINED : undefined;
    const why = fenceCauseOf(cluster, node)?.text ?? unseen ?? reason ?? 'node is unclean';
    return [{ node: node.name, op: meta.get('stonith_action') ?? 'reboot', why }];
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
  return { ...fence, why: causesText(sufficientCauses(trials, isSpared)) || fence.why };
}

/** Finds the node's fencing action. Ignores `on` (unfencing), which only grants access to storage. */
function fenceIn(calculation: ScheduleCalculation, name: string): ScheduledFenceReason | undefined {
  return scheduledFenceReasons(calculation).find(({ node, op }) => node === name && op !== 'on');
}
