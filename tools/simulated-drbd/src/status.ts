/** Reports the state of a node, as a value and in the formats of DRBD 8.4 and 9. */
import { PING_INTERVAL_MS } from './connection.ts';
import { peerNodeId } from './results.ts';
import { type DrbdState, metadataOf } from './state.ts';
import { BLOCK_BYTES, type DrbdConfig, type HostConfig } from './types.ts';

export type DrbdNodeStatus = Readonly<
  Pick<DrbdState, 'role' | 'peerRole' | 'peerDisk' | 'connection' | 'isSuspended'>
> & {
  /** A detached disk is `Failed` until its last request has returned. */
  readonly disk: DrbdState['disk'] | 'Failed';
  /** The completed writes, and the requests that wait for the disk, for the peer, and for DRBD as a whole. */
  readonly io: Readonly<
    Record<'writtenBytes' | 'lowerPending' | 'peerPending' | 'upperPending', number>
  >;
  readonly outOfSyncBytes: number;
  /** The bytes that the current or latest resynchronization has copied. */
  readonly resyncedBytes: number;
  readonly holders: readonly string[];
};

/** Returns the status, or undefined if the resource is down. */
export function drbdStatus(state: DrbdState): DrbdNodeStatus | undefined {
  if (!state.isUp) return undefined;
  const { role, peerRole, disk, peerDisk, connection, isSuspended, backing, writes } = state;
  const isResyncing = connection === 'SyncSource' || connection === 'SyncTarget';
  const blocks = isResyncing ? state.missingBlocks : metadataOf(state).marked.length;
  return {
    ...{ role, peerRole, peerDisk, connection, isSuspended },
    disk: disk === 'Diskless' && backing.requests.length > 0 ? 'Failed' : disk,
    io: {
      writtenBytes: backing.writtenBytes,
      lowerPending: backing.requests.length,
      peerPending: writes.filter(({ phase }) => phase === 'sent').length,
      upperPending: writes.length,
    },
    outOfSyncBytes: blocks * BLOCK_BYTES,
    resyncedBytes: state.resyncedBlocks * BLOCK_BYTES,
    holders: [...state.holders],
  };
}

/** Returns the content of /proc/drbd. The counters that `io` lacks are always zero. */
export function formatProcDrbd(status: DrbdNodeStatus | undefined, config?: DrbdConfig): string {
  if (config?.version === 9) return 'version: 9.2.12 (api:2/proto:118-122)\nGIT-hash: simulated\n';
  const version = 'version: 8.4.11 (api:1/proto:86-101)\nsrcversion: simulated\n';
  if (status === undefined) return version;
  const { connection, role, peerRole, disk, peerDisk, io } = status;
  if (connection === 'StandAlone' && role === 'Secondary' && disk === 'Diskless')
    return `${version} 0: cs:Unconfigured\n`;
  const protocol = connection === 'StandAlone' ? ' ' : 'C';
  const flags = `${status.isSuspended ? 's' : 'r'}-----`;
  return `${version} 0: cs:${connection} ro:${role}/${peerRole} ds:${disk}/${peerDisk} ${protocol} ${flags}
    ns:0 nr:0 dw:${io.writtenBytes / 1024} dr:0 al:0 bm:0 lo:${io.lowerPending} pe:${io.peerPending} ua:0 ap:${io.upperPending} ep:1 wo:f oos:${status.outOfSyncBytes / 1024}
`;
}

/** DRBD 9's states of the connection and of the replication. */
const LINK_STATES = {
  StandAlone: ['StandAlone', 'Off'],
  WFConnection: ['Connecting', 'Off'],
  WFReportParams: ['Connecting', 'Off'],
  Connected: ['Connected', 'Established'],
  SyncSource: ['Connected', 'SyncSource'],
  SyncTarget: ['Connected', 'SyncTarget'],
} as const;

/** Returns the modeled fields of DRBD 9's `drbdsetup status --json`. */
export function formatJsonStatus(state: DrbdState): string {
  const status = drbdStatus(state);
  if (status === undefined) return '[\n]\n\n';
  const { io, isSuspended, role } = status;
  const [link, replication] = LINK_STATES[status.connection];
  const device = {
    ...{ volume: 0, minor: 0, 'disk-state': status.disk, client: false, quorum: true },
    ...{ size: state.image.length / 1024, read: 0, written: io.writtenBytes / 1024 },
    ...{ 'upper-pending': io.upperPending, 'lower-pending': io.lowerPending },
  };
  const peerDevice = {
    ...{ volume: 0, 'replication-state': replication, 'peer-disk-state': status.peerDisk },
    ...{
      'peer-client': false,
      'out-of-sync': status.outOfSyncBytes / 1024,
      pending: io.peerPending,
    },
  };
  const connection = {
    ...{ 'peer-node-id': peerNodeId(state.config), name: state.config.peer.name },
    ...{ 'connection-state': link, 'peer-role': status.peerRole, peer_devices: [peerDevice] },
  };
  const resource = {
    ...{ name: state.config.resource, role, devices: [device], connections: [connection] },
    ...{ suspended: isSuspended, 'suspended-fencing': isSuspended },
  };
  return `${JSON.stringify([resource])}\n`;
}

/** Returns the output of `drbdadm get-gi`: four identifiers, followed by the flags of the metadata. */
export function formatGenerations({ metadata, session }: DrbdState): string {
  if (metadata === undefined) return '';
  const { current, base, history, isPrimary } = metadata;
  const withRole = (BigInt(`0x${current}`) | (isPrimary ? 1n : 0n)).toString(16).toUpperCase();
  const identifiers = [withRole, base, history[0] ?? '', history[1] ?? ''];
  const flags = [
    ...[metadata.isConsistent, metadata.wasUpToDate, isPrimary, session !== undefined, false],
    ...[metadata.isPeerOutdated, metadata.isCrashedPrimary],
  ];
  return `${[...identifiers.map((each) => each.padStart(16, '0')), ...flags.map(Number)].join(':')}\n`;
}

/** Returns the output of `drbdadm dump`. */
export function formatDump(config: DrbdConfig): string {
  const { resource, local, peer, port, fencing } = config;
  const isNine = config.version === 9;
  const policy = `fencing          ${fencing};`;
  const section = ({ name, address, disk }: HostConfig): string => `    on ${name} {
        device           /dev/drbd0 minor 0;
        disk             ${JSON.stringify(disk)};
        address          ipv4 ${address}:${port};
        meta-disk        internal;
    }
`;
  const hosts = local.name < peer.name ? [local, peer] : [peer, local];
  return `# resource ${resource} on ${local.name}: simulated for tests, not for production data
resource ${resource} {
${hosts.map(section).join('')}    net {
        protocol         C;
        cram-hmac-alg    sha256;
        shared-secret    simulated;
        ${config.lacksVerifyAlgorithm === true ? '' : 'verify-alg       sha256;'}
        ping-int         ${PING_INTERVAL_MS / 1000};
        ${isNine ? policy : ''}
    }
    disk {
        c-min-rate       0;
        c-fill-target    0;
        ${isNine ? '' : policy}
    }
    ${isNine ? 'options { auto-promote no; }' : ''}
    handlers {
        fence-peer       simulated-crm-fence-peer${isNine ? '.9' : ''}.sh;
        unfence-peer     simulated-crm-unfence-peer${isNine ? '.9' : ''}.sh;
    }
}
`;
}

/** Returns the output of `drbdsetup show`. */
export function formatShow({ config, allowsTwoPrimaries }: DrbdState): string {
  const net = allowsTwoPrimaries ? '    net {\n        allow-two-primaries\tyes;\n    }\n' : '';
  return `resource ${config.resource} {
${net}    _this_host {
        volume 0 {
            device\t\t\tminor 0;
            disk\t\t\t${JSON.stringify(config.local.disk)};
            meta-disk\t\t\tinternal;
        }
    }
}
`;
}
