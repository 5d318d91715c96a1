/** Blocks resources that have a mandatory colocation with a resource that cannot run (B4.4.2). */
import { topAncestorOf, type ClusterNode, type ClusterResource } from '@holdfast/status';
import { colocationsAsPrimary } from '../assign/colocation-lists.ts';
import type { ScheduledAction } from '../work/action.ts';
import type { Colocation, SchedulerWork } from '../work/work.ts';
import { newestActionOf } from '../work/find.ts';

const INFINITE = 1_000_000;

export type ColocatedActionBlock = {
  readonly via: Colocation;
  /** The blocked task of the dependent. */
  readonly task: 'start' | 'promote';
  readonly because: ClusterResource;
  /** If set, the dependent is blocked only on this node. */
  readonly node?: ClusterNode | undefined;
};

const NOTHING: readonly ColocatedActionBlock[] = [];

/** Returns the colocated dependents that `action` blocks if it is unrunnable. */
export function blockedByColocation(
  work: SchedulerWork,
  { task, isRunnable, resource: own, node }: ScheduledAction,
): readonly ColocatedActionBlock[] {
  if (isRunnable || own === undefined) return NOTHING;
  if (task !== 'start' && task !== 'promote') return NOTHING;
  const top = topAncestorOf(own);
  const because = top.parent ?? top;
  const isEverywhere = because.children.every(
    (child) => newestActionOf(child, task)?.isRunnable === false,
  );
  // An instance that cannot be started, for example without quorum, still blocks the dependents on its own node.
  const isMissingHere =
    because.variant === 'clone' &&
    task === 'start' &&
    node !== undefined &&
    !own.active.includes(node);
  if (!isEverywhere && !isMissingHere) return NOTHING;
  return colocationsAsPrimary(work, because)
    .filter(
      ({ score, primaryRole }) =>
        score >= INFINITE && (task !== 'promote' || primaryRole === 'Promoted'),
    )
    .map((via) => ({
      via,
      task: via.dependentRole === 'Promoted' ? 'promote' : 'start',
      because,
      node: isEverywhere ? undefined : node,
    }));
}
