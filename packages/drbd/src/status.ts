/** How one copy of a replicated disk is, in the words of DRBD 9; what DRBD 8.4 says is put into them. */

export type DrbdConnection = 'Connected' | 'Connecting' | 'StandAlone';

export type DrbdVolumeStatus = {
  readonly volume: number;
  readonly minor?: number;
  /** `UpToDate`, `Outdated`, `Inconsistent`, `Consistent`, `Diskless`, … */
  readonly disk: string;
  /** Diskless on purpose: it uses the disks of others. */
  readonly isClient: boolean;
};

export type DrbdPeerVolume = {
  readonly volume: number;
  /** `DUnknown` without a connection, unless it was known to be older before. */
  readonly disk: string;
  readonly isClient: boolean;
  /** What was written here and may not be there. */
  readonly outOfSyncBytes: number;
};

export type DrbdPeerStatus = {
  readonly name: string;
  readonly connection: DrbdConnection;
  readonly role: string;
  readonly volumes: readonly DrbdPeerVolume[];
};

export type DrbdSuspension = 'quorum' | 'no-data' | 'io-failures' | 'fencing' | 'user' | 'unknown';

export type DrbdStatus = {
  readonly role: string;
  readonly volumes: readonly DrbdVolumeStatus[];
  readonly peers: readonly DrbdPeerStatus[];
  /** Present if DRBD 9 has lost quorum. */
  readonly lacksQuorum?: true;
  /** Present if I/O is suspended or made to fail. DRBD 8.4 reports no cause. */
  readonly suspended?: DrbdSuspension;
};

const CONNECTED: ReadonlySet<string> = new Set([
  'Connected',
  // DRBD 8.4 has one word for the connection and what happens on it.
  ...['StartingSyncS', 'StartingSyncT', 'WFBitMapS', 'WFBitMapT', 'WFSyncUUID'],
  ...['SyncSource', 'SyncTarget', 'PausedSyncS', 'PausedSyncT', 'VerifyS', 'VerifyT'],
  ...['Ahead', 'Behind'],
]);
const CONNECTING: ReadonlySet<string> = new Set([
  ...['Connecting', 'WFConnection', 'WFReportParams', 'Unconnected'],
  ...['Timeout', 'BrokenPipe', 'NetworkFailure', 'ProtocolError', 'TearDown'],
]);

/** A word that nobody knows is taken for the state in which the least is allowed. */
export function readDrbdConnection(word: string): DrbdConnection {
  if (CONNECTED.has(word)) return 'Connected';
  return CONNECTING.has(word) ? 'Connecting' : 'StandAlone';
}

export function isDrbdConnected({ peers }: DrbdStatus): boolean {
  return peers.every(({ connection }) => connection === 'Connected');
}
