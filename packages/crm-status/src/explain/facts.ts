/** The data from which explanations of a live cluster are built. */
import { epochMs } from '@holdfast/base';
import type { FenceRecord } from '@holdfast/ipc';
import { schedule, type Schedule } from '@holdfast/scheduler';
import type { ProblemDetails } from '../problem-detection.ts';
import type { CrmStatus } from '../status-text.ts';

export type Ledger = NonNullable<Schedule['ledger']>;

export type ClusterFacts = CrmStatus &
  ProblemDetails & {
    /** The scheduler's reasons, computed on first use. */
    readonly ledger: () => Ledger | undefined;
  };

export function clusterFacts(
  status: CrmStatus,
  details: ProblemDetails,
  run = schedule,
): ClusterFacts {
  const { found, now } = status;
  let decision: Schedule | undefined;
  const decide = (): Schedule =>
    (decision ??= run({ cib: found.cib, now: epochMs(now.getTime()), explain: true }));
  return { ...status, ...details, ledger: () => decide().ledger };
}

/** Returns the fencing operations against the node other than "on", oldest first. */
export function powerCutsOf({ fences }: CrmStatus, node: string): readonly FenceRecord[] {
  return fences.filter(({ target, action }) => target === node && action !== 'on');
}

/** Returns the time at which the queried daemon lost the node, or null if unknown. */
export function lostSinceMs({ cluster }: CrmStatus, node: string): number | null {
  return cluster.lost.find((each) => each.node === node)?.sinceMs ?? null;
}
