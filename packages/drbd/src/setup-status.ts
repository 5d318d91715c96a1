/** Parses a resource's status from DRBD 9's `drbdsetup status --json`. */
import type { DrbdResource } from './conf.ts';
import {
  DRBD_SUSPENSION_CAUSES,
  type DrbdProgress,
  type PeerStatus,
  type PeerVolume,
  type DrbdStatus,
  type DrbdSuspension,
  readConnection,
  type VolumeStatus,
} from './status.ts';

/** The JSON output. Missing fields default to the most restrictive value. */
type Told = {
  readonly name?: string;
  readonly role?: string;
  readonly suspended?: boolean;
  readonly 'suspended-quorum'?: boolean;
  readonly 'suspended-no-data'?: boolean;
  readonly 'suspended-fencing'?: boolean;
  readonly 'suspended-user'?: boolean;
  readonly 'force-io-failures'?: boolean;
  readonly devices?: readonly ToldDevice[];
  readonly connections?: readonly ToldPeer[];
};

/** Sizes and amounts of data are in KiB. */
type ToldDevice = {
  readonly volume?: number;
  readonly minor?: number;
  readonly 'disk-state'?: string;
  readonly client?: boolean;
  readonly quorum?: boolean;
  readonly size?: number;
  readonly read?: number;
  readonly written?: number;
  readonly 'al-writes'?: number;
  readonly 'bm-writes'?: number;
  readonly 'upper-pending'?: number;
  readonly 'lower-pending'?: number;
};

type ToldPeer = {
  readonly 'peer-node-id'?: number;
  readonly name?: string;
  readonly 'connection-state'?: string;
  readonly 'peer-role'?: string;
  readonly peer_devices?: readonly ToldPeerDevice[];
};

type ToldPeerDevice = {
  readonly volume?: number;
  readonly 'replication-state'?: string;
  readonly 'peer-disk-state'?: string;
  readonly 'peer-client'?: boolean;
  readonly 'out-of-sync'?: number;
  readonly pending?: number;
  readonly unacked?: number;
  readonly 'percent-resync-done'?: number | null;
  readonly 'estimated-seconds-to-finish'?: number | null;
  /** The rate of the last few seconds. */
  readonly 'db1/dt1 [MiB/s]'?: number | null;
};

const KIB = 1024;
/** A longer estimate only means that no data is being copied. */
const ESTIMATE_SECONDS_MAX = 365 * 86_400;

/** Placeholder for a host that has a copy but that DRBD is not even trying to connect to. */
const MISSING: PeerStatus = {
  ...{ name: 'its peer', connection: 'StandAlone', role: 'Unknown' },
  volumes: [],
};

/** drbdsetup formats its rates with printf, so a division by zero yields a word that JSON does not allow. */
export function parseDrbdJson(text: string): unknown {
  return JSON.parse(text.replace(/": -?(?:nan|inf)\b/g, '": null'));
}

/** Returns the resource's status, or undefined if it is not up. Throws if the text is not valid JSON. */
export function parseDrbdSetupStatus(
  text: string,
  resource: Pick<DrbdResource, 'name' | 'hosts' | 'nodeIds'>,
): DrbdStatus | undefined {
  const told = (parseDrbdJson(text) as readonly Told[]).find(({ name }) => name === resource.name);
  if (told === undefined) return undefined;
  const { role = 'Unknown', devices = [], connections = [] } = told;
  const { hosts, nodeIds = [] } = resource;
  // A host without a disk cannot have newer data. If drbd.conf is not available, any peer may have a disk.
  const hasCopy = ({ name = '', 'peer-node-id': id }: ToldPeer): boolean => {
    if (id !== undefined && nodeIds.length > 0) return nodeIds.includes(id);
    return hosts.length === 0 || hosts.includes(name);
  };
  const peers = connections.filter(hasCopy).map(readPeer);
  const expected = hosts.length === 0 ? 1 : hosts.length - 1;
  const suspended = readSuspension(told);
  return {
    role,
    ...(devices.some(({ quorum }) => quorum === false) ? { lacksQuorum: true } : {}),
    ...(suspended === undefined ? {} : { suspended }),
    volumes: devices.map(readDevice),
    peers: peers.length < expected ? [...peers, MISSING] : peers,
  };
}

function readDevice(device: ToldDevice): VolumeStatus {
  const { volume = 0, minor, 'disk-state': disk = 'DUnknown', client = false, size } = device;
  const count = (name: keyof ToldDevice): number => Number(device[name] ?? 0);
  const io = {
    readBytes: count('read') * KIB,
    writtenBytes: count('written') * KIB,
    metadataWrites: count('al-writes') + count('bm-writes'),
    lowerPending: count('lower-pending'),
    upperPending: count('upper-pending'),
  };
  return {
    ...{ volume, disk },
    ...(minor !== undefined && { minor }),
    isClient: client,
    ...(size !== undefined && { sizeBytes: size * KIB }),
    ...(device.written !== undefined && { io }),
  };
}

function readSuspension(told: Told): DrbdSuspension | undefined {
  if (told['force-io-failures'] === true) return 'io-failures';
  const cause = DRBD_SUSPENSION_CAUSES.find((each) => told[`suspended-${each}`] === true);
  return cause ?? (told.suspended === true ? 'unknown' : undefined);
}

function readPeer(peer: ToldPeer): PeerStatus {
  return {
    name: peer.name ?? 'its peer',
    connection: readConnection(peer['connection-state'] ?? ''),
    role: peer['peer-role'] ?? 'Unknown',
    volumes: (peer.peer_devices ?? []).map(readPeerDevice),
  };
}

function readPeerDevice(device: ToldPeerDevice): PeerVolume {
  const replication = device['replication-state'];
  const progress = readDrbdProgress(device);
  return {
    volume: device.volume ?? 0,
    disk: device['peer-disk-state'] ?? 'DUnknown',
    isClient: device['peer-client'] ?? false,
    outOfSyncBytes: (device['out-of-sync'] ?? 0) * KIB,
    ...(replication !== undefined && { replication }),
    ...(progress !== undefined && { progress }),
    pending: device.pending ?? 0,
    unacknowledged: device.unacked ?? 0,
  };
}

export function readDrbdProgress(device: ToldPeerDevice): DrbdProgress | undefined {
  const percent = device['percent-resync-done'];
  if (typeof percent !== 'number') return undefined;
  const remainingSeconds = device['estimated-seconds-to-finish'] ?? Infinity;
  const rate = device['db1/dt1 [MiB/s]'];
  return {
    percent,
    ...(typeof rate === 'number' && { bytesPerSecond: Math.round(rate * KIB) * KIB }),
    ...(remainingSeconds < ESTIMATE_SECONDS_MAX && { remainingSeconds }),
  };
}
