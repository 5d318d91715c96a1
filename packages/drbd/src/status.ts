/** The status of one copy of a replicated disk, in DRBD 9 terms. DRBD 8.4 states are mapped to them. */

export type DrbdConnection = 'Connected' | 'Connecting' | 'StandAlone';

/** The counters of one volume on this node. They restart when the disk is attached, and can wrap around. */
export type DrbdIo = {
  readonly readBytes: number;
  readonly writtenBytes: number;
  /** Updates of the activity log and of the bitmap. */
  readonly metadataWrites: number;
  /** Requests that the backing device has not completed. */
  readonly lowerPending: number;
  /** Requests from applications that DRBD has not completed. */
  readonly upperPending: number;
};

/** DRBD's own estimate for a resynchronization or a verification. */
export type DrbdProgress = {
  readonly percent: number;
  /** The recent rate, on which `remainingSeconds` is based. */
  readonly bytesPerSecond?: number;
  readonly remainingSeconds?: number;
};

export type VolumeStatus = {
  readonly volume: number;
  readonly minor?: number;
  /** `UpToDate`, `Outdated`, `Inconsistent`, `Consistent`, `Diskless`, … */
  readonly disk: string;
  /** Whether the node is intentionally diskless and uses its peers' disks. */
  readonly isClient: boolean;
  /** Only DRBD 9 reports the size. */
  readonly sizeBytes?: number;
  readonly io?: DrbdIo;
};

export type PeerVolume = {
  readonly volume: number;
  /** `DUnknown` while disconnected, unless the peer was already known to be outdated. */
  readonly disk: string;
  readonly isClient: boolean;
  /** Bytes written locally that the peer may not have, and bytes in which a verification has found differences. */
  readonly outOfSyncBytes: number;
  /** `Off`, `Established`, `SyncSource`, `PausedSyncT`, `VerifyS`, `Ahead`, … */
  readonly replication?: string;
  readonly progress?: DrbdProgress;
  /** Requests that the peer has not answered. */
  readonly pending?: number;
  /** Requests from the peer that this node has not answered. */
  readonly unacknowledged?: number;
};

export type PeerStatus = {
  readonly name: string;
  readonly connection: DrbdConnection;
  readonly role: string;
  readonly volumes: readonly PeerVolume[];
};

export type DrbdSuspension = 'quorum' | 'no-data' | 'io-failures' | 'fencing' | 'user' | 'unknown';

/** If several causes apply, the first one is reported. `fencing` is last, so that it always is the only cause. */
export const DRBD_SUSPENSION_CAUSES = ['quorum', 'no-data', 'user', 'fencing'] as const;

export type DrbdStatus = {
  readonly role: string;
  readonly volumes: readonly VolumeStatus[];
  readonly peers: readonly PeerStatus[];
  /** Present if DRBD 9 has lost quorum. */
  readonly lacksQuorum?: true;
  /** Present if I/O is suspended or is being forced to fail. */
  readonly suspended?: DrbdSuspension;
};

const CONNECTED: ReadonlySet<string> = new Set([
  'Connected',
  // DRBD 8.4 uses a single state for both the connection and replication.
  ...['StartingSyncS', 'StartingSyncT', 'WFBitMapS', 'WFBitMapT', 'WFSyncUUID'],
  ...['SyncSource', 'SyncTarget', 'PausedSyncS', 'PausedSyncT', 'VerifyS', 'VerifyT'],
  ...['Ahead', 'Behind'],
]);
const CONNECTING: ReadonlySet<string> = new Set([
  ...['Connecting', 'WFConnection', 'WFReportParams', 'Unconnected'],
  ...['Timeout', 'BrokenPipe', 'NetworkFailure', 'ProtocolError', 'TearDown'],
]);

/** Maps a connection state. Unknown states map to the most restrictive one. */
export function readConnection(word: string): DrbdConnection {
  if (CONNECTED.has(word)) return 'Connected';
  return CONNECTING.has(word) ? 'Connecting' : 'StandAlone';
}

export function isDrbdConnected({ peers }: DrbdStatus): boolean {
  return peers.every(({ connection }) => connection === 'Connected');
}

/** Returns true if a primary with current data has suspended I/O only because its peer has not been fenced. */
export function isDrbdAwaitingFence(status: DrbdStatus): boolean {
  const { role, suspended, volumes } = status;
  const isCurrent = volumes.length > 0 && volumes.every(({ disk }) => disk === 'UpToDate');
  return role === 'Primary' && suspended === 'fencing' && isCurrent && !isDrbdConnected(status);
}
