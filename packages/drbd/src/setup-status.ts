/** Parses a resource's status from DRBD 9's `drbdsetup status --json`. */
import type { DrbdResource } from './conf.ts';
import {
  DRBD_SUSPENSION_CAUSES,
  type PeerStatus,
  type DrbdStatus,
  type DrbdSuspension,
  readConnection,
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
  readonly devices?: readonly {
    readonly volume?: number;
    readonly minor?: number;
    readonly 'disk-state'?: string;
    readonly client?: boolean;
    readonly quorum?: boolean;
  }[];
  readonly connections?: readonly ToldPeer[];
};

type ToldPeer = {
  readonly 'peer-node-id'?: number;
  readonly name?: string;
  readonly 'connection-state'?: string;
  readonly 'peer-role'?: string;
  readonly peer_devices?: readonly {
    readonly volume?: number;
    readonly 'peer-disk-state'?: string;
    readonly 'peer-client'?: boolean;
    /** In KiB. */
    readonly 'out-of-sync'?: number;
  }[];
};

/** Placeholder for a host that has a copy but that DRBD is not even trying to connect to. */
const MISSING: PeerStatus = {
  ...{ name: 'its peer', connection: 'StandAlone', role: 'Unknown' },
  volumes: [],
};

/** Returns the resource's status, or undefined if it is not up. Throws if the text is not valid JSON. */
export function parseDrbdSetupStatus(
  text: string,
  resource: Pick<DrbdResource, 'name' | 'hosts' | 'nodeIds'>,
): DrbdStatus | undefined {
  const told = (JSON.parse(text) as readonly Told[]).find(({ name }) => name === resource.name);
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
    volumes: devices.map(
      ({ volume = 0, minor, 'disk-state': disk = 'DUnknown', client = false }) => ({
        ...{ volume, disk },
        ...(minor !== undefined && { minor }),
        isClient: client,
      }),
    ),
    peers: peers.length < expected ? [...peers, MISSING] : peers,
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
    volumes: (peer.peer_devices ?? []).map((each) => ({
      volume: each.volume ?? 0,
      disk: each['peer-disk-state'] ?? 'DUnknown',
      isClient: each['peer-client'] ?? false,
      outOfSyncBytes: (each['out-of-sync'] ?? 0) * 1024,
    })),
  };
}
