/** The type of an explained problem, and the conditions that findings and their explanations share. */
import { silentMembers } from '@holdfast/findings';
import type { ClusterStatus, QuorumDeviceRecord, RpcStopProgress } from '@holdfast/ipc';
import { type Cluster, type ClusterNode, type DownService, downServices } from '@holdfast/status';
import type { HostInterface } from './host-interfaces.ts';
import type { CrmStatusView } from './status-view.ts';

export type StatusProblem = {
  /** The problem and its cause, as a clause. */
  readonly text: string;
  /** Start time of the problem, or null if unknown. */
  readonly sinceMs: number | null;
  /** The command that fixes the problem, or null if there is none or `text` includes it. */
  readonly remedy: string | null;
  /** Shown instead of `remedy` if something else must be fixed before that command can help. */
  readonly advice?: string;
  /** Further details, one clause each. */
  readonly notes?: readonly string[];
  /** Alternative fixes. */
  readonly alternatives?: readonly string[];
};

/** What explanations need besides the status. */
export type ProblemDetails = {
  /** This host's network interfaces, or undefined if they are not needed or cannot be read. */
  readonly interfaces: readonly HostInterface[] | undefined;
  readonly arbitrator: QuorumDeviceRecord | null;
  /** The shutdown progress of the queried node. */
  readonly stopping: RpcStopProgress | undefined;
};

export function neededProblemDetails({
  cluster,
  found,
}: {
  readonly cluster: ClusterStatus;
  readonly found: Cluster;
}): Readonly<Record<keyof ProblemDetails, boolean>> {
  return {
    interfaces: cluster.ring.links.some(({ state }) => state === 'no-interface'),
    arbitrator: cluster.quorum.device !== null,
    stopping: found.nodes.some(({ isLeaving, name }) => isLeaving && name === cluster.node),
  };
}

/** Returns the node that serves this address in place of its silent owner. */
export function borrowerOf(
  { loans }: Pick<ClusterStatus, 'loans'>,
  id: string,
): string | undefined {
  return loans?.find(({ resource }) => resource === id)?.borrower;
}

/** Returns the services that are down, including those on silent members. A borrowed address is served. */
export function liveDownServices(status: {
  readonly cluster: ClusterStatus;
  readonly found: Cluster;
}): readonly DownService[] {
  return downServices(status.found, silentMembers(status.cluster.ring)).filter(
    ({ id }) => borrowerOf(status.cluster, id) === undefined,
  );
}

/** Returns true if the node has a problem. Standby or maintenance set by an administrator does not count. */
export function isStatusNodeWrong({
  kind,
  isOnline,
  isUnclean,
  isStandbyOnFail,
}: ClusterNode): boolean {
  return kind === 'member' && (!isOnline || isUnclean || isStandbyOnFail);
}

/** Returns true if the format can include problems. The `crm_mon` formats cannot, because programs parse them. */
export function showsStatusProblems({ format, isSimple, subject }: CrmStatusView): boolean {
  return subject === 'resources' && !isSimple && format !== 'xml';
}
