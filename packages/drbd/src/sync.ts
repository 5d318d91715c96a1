/** The rule that decides whether a volume is in sync. Every status output, finding and wait is derived from it. */
import type { DrbdProgress, DrbdStatus, PeerStatus, PeerVolume, VolumeStatus } from './status.ts';

/** Ordered from worst to best. One status cannot show the four kinds after the first; see copy-problems.ts. */
const DRBD_PROBLEM_KINDS = [
  'disk-lost',
  'disk-stalled',
  'peer-stalled',
  'unreachable',
  'down',
  'disconnected',
  'no-quorum',
  'suspended',
  'not-up-to-date',
  'resynchronizing',
  'differences',
] as const;

export type DrbdProblem = {
  readonly kind: (typeof DRBD_PROBLEM_KINDS)[number];
  /** The host that has the problem. Absent for the local copy. */
  readonly peer?: string;
  readonly volume?: number;
  /** DRBD's name for the state of the disk, connection, suspension or replication. */
  readonly state?: string;
  readonly outOfSyncBytes?: number;
  readonly progress?: DrbdProgress;
};

/** The replication states in which the local copy, or the peer's copy, has to catch up. */
const TARGET = /^(StartingSyncT|WFBitMapT|WFSyncUUID|SyncTarget|PausedSyncT|Behind)$/;
const SOURCE = /^(StartingSyncS|WFBitMapS|SyncSource|PausedSyncS|Ahead)$/;
const VERIFYING = /^Verify[ST]$/;

/** Returns every reason why the volume is not in sync, as one node sees it. The worst comes first. */
export function findDrbdProblems(status: DrbdStatus): readonly DrbdProblem[] {
  const { volumes, peers, lacksQuorum, suspended } = status;
  const problems = peers.flatMap((peer) => findPeerProblems(status, peer));
  for (const local of volumes) {
    const isTarget = problems.some(
      ({ peer, volume }) => peer === undefined && volume === local.volume,
    );
    if (!isTarget || isDrbdDiskLost(local)) problems.unshift(...findDiskProblem(local));
  }
  if (volumes.length === 0) problems.push({ kind: 'not-up-to-date', state: 'DUnknown' });
  if (lacksQuorum === true) problems.push({ kind: 'no-quorum' });
  // A demoted copy keeps this flag until it reconnects. Nothing waits for it, and resume-io would cause a split brain.
  const isLeftOver = suspended === 'fencing' && status.role === 'Secondary';
  if (suspended !== undefined && !isLeftOver)
    problems.push({ kind: 'suspended', state: suspended });
  return sortDrbdProblems(problems);
}

export function sortDrbdProblems<Problem extends DrbdProblem>(
  problems: readonly Problem[],
): readonly Problem[] {
  return DRBD_PROBLEM_KINDS.flatMap((each) => problems.filter(({ kind }) => kind === each));
}

export function isDrbdInSync(status: DrbdStatus): boolean {
  return findDrbdProblems(status).length === 0;
}

/**
 * Returns true if every copy is connected and has received every write. This is the condition for a failover. Blocks
 * that differ do not prevent one, because a verification cannot determine which copy is damaged.
 */
export function isDrbdUpToDate(status: DrbdStatus): boolean {
  return findDrbdProblems(status).every(
    ({ kind }) => kind === 'differences' || kind === 'suspended' || kind === 'no-quorum',
  );
}

/** Returns true if a node that should have a disk has none. */
export function isDrbdDiskLost({ disk, isClient }: VolumeStatus | PeerVolume): boolean {
  return !isClient && /^(Diskless|Failed|Detaching)$/.test(disk);
}

/** Returns true if a connected peer has current data for this volume. */
export function hasCurrentPeer({ peers }: DrbdStatus, volume: number | undefined): boolean {
  return peers
    .filter(({ connection }) => connection === 'Connected')
    .flatMap(({ volumes }) => volumes)
    .some((each) => each.volume === volume && each.disk === 'UpToDate');
}

export function isDrbdVerifying({ peers }: DrbdStatus): boolean {
  return peers.some(({ volumes }) =>
    volumes.some(({ replication = '' }) => VERIFYING.test(replication)),
  );
}

function findDiskProblem(copy: VolumeStatus | PeerVolume): readonly DrbdProblem[] {
  const { volume, disk, isClient } = copy;
  if (isClient || disk === 'UpToDate') return [];
  return [{ kind: isDrbdDiskLost(copy) ? 'disk-lost' : 'not-up-to-date', volume, state: disk }];
}

function findPeerProblems(
  status: DrbdStatus,
  { name, connection, volumes }: PeerStatus,
): readonly DrbdProblem[] {
  if (connection !== 'Connected') return [{ kind: 'disconnected', peer: name, state: connection }];
  return status.volumes.flatMap((local) => {
    const { volume } = local;
    const missing = { volume, disk: 'DUnknown', isClient: false, outOfSyncBytes: 0 };
    return compareCopies(local, volumes.find((each) => each.volume === volume) ?? missing, name);
  });
}

function compareCopies(
  local: VolumeStatus,
  remote: PeerVolume,
  peer: string,
): readonly DrbdProblem[] {
  const { volume, replication: state = 'Established', outOfSyncBytes, progress } = remote;
  const ofDisk = findDiskProblem(remote).map((problem) => ({ ...problem, peer }));
  if (remote.isClient || isDrbdDiskLost(remote)) return ofDisk;
  const resync = { volume, state, outOfSyncBytes, ...(progress !== undefined && { progress }) };
  if (SOURCE.test(state)) return [{ kind: 'resynchronizing', peer, ...resync }];
  if (TARGET.test(state)) return [...ofDisk, { kind: 'resynchronizing', ...resync }];
  if (ofDisk.length > 0 || local.disk !== 'UpToDate') return ofDisk;
  return compareCurrentCopies(remote, peer);
}

/** The out-of-sync count means damage only here. In every other state, it counts writes that have yet to be copied. */
function compareCurrentCopies(
  { volume, replication: state = 'Established', outOfSyncBytes }: PeerVolume,
  peer: string,
): readonly DrbdProblem[] {
  if (state !== 'Established' && !VERIFYING.test(state))
    return [{ kind: 'disconnected', peer, volume, state }];
  return outOfSyncBytes > 0 ? [{ kind: 'differences', peer, volume, outOfSyncBytes }] : [];
}
