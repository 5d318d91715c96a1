/**
 * Detects a disk that neither completes nor fails requests, and decides which copy to give up.
 *
 * A stall is defined by the absence of progress, not by latency, so a slow or overloaded disk does not count.
 */
import type { DrbdStatus, PeerVolume, VolumeStatus } from './status.ts';
import { hasDrbdGoodPeer } from './failed-disk.ts';
import { isDrbdDiskLost } from './sync.ts';

/** A stall is reported after this time. */
export const DRBD_STALL_REPORT_MS = 15_000;
/** Longer than a SCSI command timeout (30 s), and than the time after which DRBD drops a silent peer (42 s). */
export const DRBD_DISK_TIMEOUT_MS = 45_000;

/** A volume that has had requests pending, and has completed none, since `sinceMs`. */
export type DrbdWait = {
  readonly volume: number;
  readonly sinceMs: number;
  readonly counters: string;
  readonly readBytes: number;
  /** The number of requests that wait for the local disk. */
  readonly local: number;
  /** The number of requests that wait for a peer. */
  readonly remote: number;
};

/** The result of a test read from a backing disk. */
export type DrbdDiskTest = 'working' | 'stalled';
export type DrbdDiskTests = {
  readonly own?: DrbdDiskTest | undefined;
  readonly peer?: DrbdDiskTest | undefined;
};
export type DrbdStallAction = 'wait' | 'detach' | 'disconnect';

/**
 * Returns the volumes that are waiting, the longest wait first. `before` is the result of the previous call.
 * `isWriting` tells whether a volume has writes in flight, which DRBD's counters do not show.
 */
export function watchDrbdProgress(
  before: readonly DrbdWait[],
  status: DrbdStatus,
  nowMs: number,
  isWriting: (volume: VolumeStatus) => boolean = () => false,
): readonly DrbdWait[] {
  if (status.suspended !== undefined) return [];
  const waits = status.volumes.flatMap((volume) => {
    const wait = findWait(status, volume, nowMs);
    if (wait === undefined) return [];
    const last = before.find((each) => each.volume === wait.volume);
    return last === undefined || hasProgressed(last, wait, isWriting(volume))
      ? wait
      : { ...wait, sinceMs: last.sinceMs };
  });
  return waits.sort((one, other) => one.sinceMs - other.sinceMs);
}

function findWait(
  { peers, role }: DrbdStatus,
  own: VolumeStatus,
  sinceMs: number,
): DrbdWait | undefined {
  const { volume, io } = own;
  if (io === undefined || own.isClient || isDrbdDiskLost(own)) return undefined;
  const copies = peers
    .filter(({ connection }) => connection === 'Connected')
    .flatMap(({ volumes }) => volumes.filter((each) => each.volume === volume));
  // A standby that is catching up cannot be promoted anyway. If it blocks any write, the primary drops it.
  if (role !== 'Primary' && copies.some(({ replication }) => replication === 'SyncTarget'))
    return undefined;
  const local = io.lowerPending;
  const remote =
    io.upperPending > 0 ? copies.reduce((sum, { pending = 0 }) => sum + pending, 0) : 0;
  const counters = [io.writtenBytes, io.metadataWrites, ...copies.flatMap(resyncCounter)].join();
  return local + remote === 0
    ? undefined
    : { volume, sinceMs, counters, readBytes: io.readBytes, local, remote };
}

function resyncCounter({ replication = '', outOfSyncBytes }: PeerVolume): readonly number[] {
  return replication.startsWith('Sync') ? [outOfSyncBytes] : [];
}

/** A flush moves no counter, so a shorter queue is progress too. A longer queue is not. */
function hasProgressed(last: DrbdWait, wait: DrbdWait, isWriting: boolean): boolean {
  if (wait.counters !== last.counters) return true;
  // A full thin pool, for example, still completes reads.
  if (wait.readBytes !== last.readBytes) return !isWriting || wait.remote < last.remote;
  return last.local > 0 ? wait.local < last.local : wait.remote < last.remote;
}

/**
 * Decides what to do about a wait that has exceeded the disk timeout.
 *
 * Only the primary acts, so the nodes cannot give up both disks. A secondary could not help anyway: detaching its disk
 * does not answer the requests that the primary is waiting for.
 */
export function chooseDrbdStallAction(
  status: DrbdStatus,
  wait: DrbdWait,
  tests: DrbdDiskTests,
): DrbdStallAction {
  if (status.role !== 'Primary') return 'wait';
  const culprit = findCulprit(wait, tests);
  if (culprit === 'own') return hasDrbdGoodPeer(status) ? 'detach' : 'wait';
  const isSelfSufficient = status.volumes.every(({ disk }) => disk === 'UpToDate');
  return culprit === 'peer' && isSelfSufficient && status.peers.length === 1
    ? 'disconnect'
    : 'wait';
}

/**
 * Returns undefined if both disks may be stalled. The counters alone are ambiguous if both sides have requests pending,
 * because a write that is queued behind the peer's unanswered writes counts as pending on the local disk.
 */
function findCulprit(
  { local, remote }: DrbdWait,
  { own, peer }: DrbdDiskTests,
): 'own' | 'peer' | undefined {
  if (local === 0) return 'peer';
  if (remote === 0) return peer === 'stalled' ? undefined : 'own';
  if (own === 'stalled' && peer === 'working') return 'own';
  return own === 'working' && peer === 'stalled' ? 'peer' : undefined;
}
