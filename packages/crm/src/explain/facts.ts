/** What the answers about a live cluster are made from. */
import { epochMs } from '@holdfast/base';
import type { FenceRecord, QuorumDeviceRecord, RpcStopProgress } from '@holdfast/ipc';
import { schedule, type Schedule } from '@holdfast/scheduler';
import { type HostInterface, readHostInterfaces } from '../host/interfaces.ts';
import type { CrmStatus } from '../levels/status-text.ts';
import { callDaemonFromShell, type CrmShell } from '../shell/shell.ts';

export type Ledger = NonNullable<Schedule['ledger']>;

export type ClusterFacts = CrmStatus & {
  /** Of this host; undefined: all links are up, or it cannot be told. */
  readonly interfaces: readonly HostInterface[] | undefined;
  readonly arbitrator: QuorumDeviceRecord | null;
  /** Of the node that was asked. */
  readonly stopping: RpcStopProgress | undefined;
  /** The scheduler's reasons, calculated on first use. */
  readonly ledger: () => Ledger | undefined;
};

/** What an older daemon does not know, or access rules forbid, is left out. */
export async function readClusterFacts(shell: CrmShell, status: CrmStatus): Promise<ClusterFacts> {
  const { cluster, found, now } = status;
  const hasLinkDown = cluster.ring.links.some(({ state }) => state !== 'up');
  const isLeaving = found.nodes.some((node) => node.isLeaving && node.name === cluster.node);
  const [interfaces, device, stopping] = await Promise.all([
    hasLinkDown ? readHostInterfaces() : undefined,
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

/** Fences that were to switch this node off, the oldest first. */
export function powerCutsOf({ fences }: CrmStatus, node: string): readonly FenceRecord[] {
  return fences.filter(({ target, action }) => target === node && action !== 'on');
}

/** When the daemon that was asked saw it go. */
export function lostSinceMs({ cluster }: CrmStatus, node: string): number | null {
  return cluster.lost?.find((each) => each.node === node)?.sinceMs ?? null;
}
