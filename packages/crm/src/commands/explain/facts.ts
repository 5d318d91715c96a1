/** The data from which explanations of a live cluster are built. */
import { epochMs } from '@holdfast/base';
import type { CrmStatus } from '@holdfast/crm-status';
import type { FenceRecord, QuorumDeviceRecord, RpcStopProgress } from '@holdfast/ipc';
import { schedule, type Schedule } from '@holdfast/scheduler';
import { type HostInterface, readHostInterfaces } from '../../host/interfaces.ts';
import { callDaemonFromShell, type CrmShell } from '../../core/shell.ts';

export type Ledger = NonNullable<Schedule['ledger']>;

export type ClusterFacts = CrmStatus & {
  /** This host's network interfaces, or undefined if all links are up or the interfaces cannot be read. */
  readonly interfaces: readonly HostInterface[] | undefined;
  readonly arbitrator: QuorumDeviceRecord | null;
  /** The shutdown progress of the queried node. */
  readonly stopping: RpcStopProgress | undefined;
  /** The scheduler's reasons, computed on first use. */
  readonly ledger: () => Ledger | undefined;
};

/** Collects the data. Anything that ACLs forbid is omitted. */
export async function readClusterFacts(shell: CrmShell, status: CrmStatus): Promise<ClusterFacts> {
  const { cluster, found, now } = status;
  const hasLinkDown = cluster.ring.links.some(({ state }) => state !== 'up');
  const isLeaving = found.nodes.some((node) => node.isLeaving && node.name === cluster.node);
  const [interfaces, device, stopping] = await Promise.all([
    hasLinkDown && shell.options.isEmbedded !== true ? readHostInterfaces() : undefined,
    cluster.quorum.device === null ? undefined : callDaemonFromShell(shell, 'quorum.device', {}),
    isLeaving ? callDaemonFromShell(shell, 'cluster.stopping', {}) : undefined,
  ]);
  let decision: Schedule | undefined;
  const decide = (): Schedule =>
    (decision ??= schedule({ cib: found.cib, now: epochMs(now.getTime()), explain: true }));
  return {
    ...status,
    interfaces,
    arbitrator: device?.ok === true ? device.value.device : null,
    stopping: stopping?.ok === true ? stopping.value : undefined,
    ledger: () => decide().ledger,
  };
}

/** Returns the fencing operations against the node other than "on", oldest first. */
export function powerCutsOf({ fences }: CrmStatus, node: string): readonly FenceRecord[] {
  return fences.filter(({ target, action }) => target === node && action !== 'on');
}

/** Returns the time at which the queried daemon lost the node, or null if unknown. */
export function lostSinceMs({ cluster }: CrmStatus, node: string): number | null {
  return cluster.lost.find((each) => each.node === node)?.sinceMs ?? null;
}
