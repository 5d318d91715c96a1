/** Is anything wrong with the cluster? Looked at with every status; why it is, is calculated only where there is. */
import type { ClusterStatus, FencingStatus } from '@holdfast/ipc';
import {
  type Cluster,
  type ClusterNode,
  isResourceActive,
  resourceStatusTargetRole,
} from '@holdfast/status';
import type { CrmStatusView } from './status-view.ts';

export type StatusProblem = {
  /** What is wrong, and why: a clause. */
  readonly text: string;
  /** Null: nobody knows. */
  readonly sinceMs: number | null;
  /** The command that mends it; null: there is none, or it is in the text. */
  readonly remedy: string | null;
  /** Shown instead of `remedy` if something must be fixed before that command helps. */
  readonly advice?: string;
  /** What else is known of it, a clause each. */
  readonly notes?: readonly string[];
  /** Other ways out. */
  readonly alternatives?: readonly string[];
};

/** What should run and runs nowhere. */
export function missingStatusResources(found: Cluster): Cluster['resources'] {
  return found.resources.filter(
    (resource) => !isResourceActive(resource) && resourceStatusTargetRole(resource) !== 'Stopped',
  );
}

/** One that somebody has put on standby or in maintenance is as it should be. */
export function isStatusNodeWrong({
  kind,
  isOnline,
  isUnclean,
  isStandbyOnFail,
}: ClusterNode): boolean {
  return kind === 'member' && (!isOnline || isUnclean || isStandbyOnFail);
}

export function hasStatusTrouble({
  cluster,
  found,
  fencing,
}: {
  readonly cluster: ClusterStatus;
  readonly found: Cluster;
  readonly fencing: FencingStatus;
}): boolean {
  return (
    !cluster.quorum.quorate ||
    found.nodes.some(isStatusNodeWrong) ||
    [cluster.disks, cluster.resourceWarnings, cluster.failingResources, cluster.alertFailures].some(
      (list = []) => list.length > 0,
    ) ||
    cluster.ring.links.some(({ state }) => state !== 'up') ||
    found.failures.length > 0 ||
    fencing.targets.some(({ attempts }) => attempts !== null) ||
    missingStatusResources(found).some(({ isRemoved }) => !isRemoved)
  );
}

/** Formats that have room for it; those of `crm_mon` are for programs that know it. */
export function showsStatusProblems({ format, isSimple }: CrmStatusView): boolean {
  return !isSimple && format !== 'xml';
}
