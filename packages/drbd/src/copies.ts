/** Compares the two copies of a disk, and plans the recovery from a split brain. */
import { fail, ok, type Result } from '@holdfast/base';
import type { DrbdAloneTime } from './alone-times.ts';
import type { DrbdResource } from './conf.ts';
import { compareGenerations, type DrbdGenerations } from './generations.ts';
import { type DrbdStatus, isDrbdConnected } from './status.ts';

export type DrbdCopy = {
  readonly node: string;
  readonly resource: DrbdResource;
  /** Undefined if the resource is not up. */
  readonly status: DrbdStatus | undefined;
  readonly generations: readonly DrbdGenerations[];
  readonly aloneTimes: readonly DrbdAloneTime[];
  /** Whether the resource is down and the agent has recorded the failure of its disk. */
  readonly hasFailedDisk?: boolean;
};

export type DrbdPairState =
  | { readonly kind: 'connected' | 'equal' | 'diverged' | 'unrelated' | 'unknown' }
  /** The other copy can resynchronize from `node` without losing data. */
  | { readonly kind: 'ahead'; readonly node: string };

export function judgeDrbdPair(one: DrbdCopy, other: DrbdCopy): DrbdPairState {
  if (one.status === undefined || other.status === undefined) return { kind: 'unknown' };
  if (isDrbdConnected(one.status) && isDrbdConnected(other.status)) return { kind: 'connected' };
  const relation = compareGenerations(one.generations, other.generations);
  if (relation === 'ahead') return { kind: 'ahead', node: one.node };
  if (relation === 'behind') return { kind: 'ahead', node: other.node };
  return { kind: relation ?? 'unknown' };
}

/** Returns the number of bytes written to this copy that may not exist on any other. */
export function drbdUnsyncedBytes({ status }: DrbdCopy): number {
  const peers = status?.peers.map(({ volumes }) =>
    volumes.reduce((sum, { outOfSyncBytes }) => sum + outOfSyncBytes, 0),
  );
  return Math.max(0, ...(peers ?? []));
}

export type DrbdRecovery = {
  readonly kept: DrbdCopy;
  /** The copy whose changes since the split will be discarded. */
  readonly dropped: DrbdCopy;
};

/**
 * Plans a split-brain recovery that keeps the data of `keep`. If that is not possible, returns an error with the
 * reason and a fix.
 */
export function planDrbdRecovery(
  copies: readonly DrbdCopy[],
  keep: string,
): Result<DrbdRecovery, string> {
  const kept = copies.find(({ node }) => node === keep);
  const [dropped, ...more] = copies.filter((copy) => copy !== kept);
  const nodes = copies.map(({ node }) => node).join(', ');
  if (kept === undefined) return fail(`no copy was found on ${keep}; there are copies on ${nodes}`);
  const { name, hosts } = kept.resource;
  if (dropped === undefined)
    return fail(
      `only the copy on ${keep} was found; ${hosts.filter((each) => each !== kept.resource.host).join(', ')} must be reachable and have ${name} in drbd.conf`,
    );
  if (more.length > 0 || hosts.length > 2)
    return fail(
      `${name} has more than two copies; on each node whose data is to be discarded, run drbdadm disconnect ${name}, then drbdadm connect --discard-my-data ${name}`,
    );
  const state = judgeDrbdPair(kept, dropped);
  if (state.kind !== 'diverged') return fail(describeNoSplit(name, state));
  const disk = kept.status?.volumes.find((volume) => volume.disk !== 'UpToDate')?.disk;
  if (disk !== undefined)
    return fail(`the data on ${keep} cannot be kept: its disk is ${disk}, not UpToDate`);
  if (dropped.status?.role !== 'Secondary')
    return fail(
      `${name} is promoted on ${dropped.node}, whose data would be discarded; run crm resource demote to stop the resources that use it, and promote it again afterward`,
    );
  return ok({ kept, dropped });
}

function describeNoSplit(name: string, state: DrbdPairState): string {
  switch (state.kind) {
    case 'connected':
      return `${name} is not in split brain: its copies are connected`;
    case 'equal':
      return `${name} is not in split brain: its copies are identical; to connect them, run drbdadm adjust ${name} on both nodes`;
    case 'ahead':
      return `${name} is not in split brain: ${state.node} has all of the other node's data plus newer changes; to connect them, run drbdadm adjust ${name} on both nodes`;
    case 'unrelated':
      return `the copies of ${name} are unrelated; reinitialize one of them with drbdadm create-md, which discards that copy's data`;
    case 'unknown':
    case 'diverged':
      return `cannot compare the copies of ${name}; the DRBD resource must be up on both nodes`;
  }
}

/** Minimum free space to leave, so that the disk does not come close to filling up. */
const FREE_PERCENT_MIN = 5;
const FREE_BYTES_MIN = 100 * 1024 * 1024;

/** Returns true if the file system can store a copy of this size and still leave enough space for other users. */
export function hasRoomForDrbdCopy(
  copyBytes: number,
  disk: { readonly freeBytes: number; readonly totalBytes: number },
): boolean {
  const reserve = Math.max(FREE_BYTES_MIN, (disk.totalBytes * FREE_PERCENT_MIN) / 100);
  return disk.freeBytes - copyBytes >= reserve;
}
