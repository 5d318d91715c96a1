/** Parses a resource's status from DRBD 8.4's /proc/drbd, which lists devices by minor number. */
import type { DrbdResource } from './conf.ts';
import {
  type DrbdConnection,
  type DrbdIo,
  type DrbdProgress,
  type DrbdStatus,
  type PeerVolume,
  readConnection,
} from './status.ts';

type Minor = {
  readonly connection: DrbdConnection;
  readonly role: string;
  readonly peerRole: string;
  readonly disk: string;
  readonly peerDisk: string;
  readonly io: DrbdIo;
  readonly link: Omit<PeerVolume, 'volume' | 'disk' | 'isClient'>;
  readonly isSuspended: boolean;
};

const KIB = 1024;
const STATES = /^ *(\d+): cs:(\S+) ro:([^/\s]+)\/(\S+) ds:([^/\s]+)\/(\S+)/;
/** Ordered from worst to best. The worst state of any volume applies to the whole resource. */
const CONNECTIONS: readonly DrbdConnection[] = ['StandAlone', 'Connecting', 'Connected'];

/** Returns the resource's status, or undefined if it is not up. */
export function parseProcDrbd(
  text: string,
  { volumes, hosts, host }: DrbdResource,
): DrbdStatus | undefined {
  const minors = readMinors(text);
  const found = volumes.map(({ volume, minor }) => ({
    volume,
    number: minor,
    minor: minors.get(minor),
  }));
  const [first] = found.flatMap(({ minor }) => (minor === undefined ? [] : [minor]));
  if (first === undefined) return undefined;
  const connection = CONNECTIONS.find((each) =>
    found.some(({ minor }) => (minor?.connection ?? 'StandAlone') === each),
  );
  return {
    role: first.role,
    ...(found.some(({ minor }) => minor?.isSuspended) ? { suspended: 'unknown' } : {}),
    volumes: found.map(({ volume, number, minor }) => ({
      volume,
      minor: number,
      disk: minor?.disk ?? 'Diskless',
      isClient: false,
      ...(minor !== undefined && { io: minor.io }),
    })),
    peers: [
      {
        name: hosts.find((each) => each !== host) ?? 'its peer',
        connection: connection ?? 'StandAlone',
        role: first.peerRole,
        volumes: found.map(({ volume, minor }) => ({
          ...{ volume, disk: minor?.peerDisk ?? 'DUnknown' },
          isClient: false,
          ...(minor?.link ?? { outOfSyncBytes: 0 }),
        })),
      },
    ],
  };
}

/** Returns the state of each minor, except those listed as `Unconfigured`. */
function readMinors(text: string): ReadonlyMap<number, Minor> {
  const minors = new Map<number, Minor>();
  for (const part of text.split(/^(?= *\d+: cs:)/m)) {
    const [, minor, connection = '', role = '', peerRole = '', disk = '', peerDisk = ''] =
      STATES.exec(part) ?? [];
    if (minor === undefined) continue;
    minors.set(Number(minor), {
      connection: readConnection(connection),
      ...{ role, peerRole, disk, peerDisk },
      ...readCounters(part, connection),
      // The I/O flags follow the protocol field, which is blank if there is no connection.
      isSuspended: / ds:\S+ +(?:[ABC] +)?s[-a-z]{4}/.test(part),
    });
  }
  return minors;
}

function readCounters(part: string, state: string): Pick<Minor, 'io' | 'link'> {
  const counters = new Map(
    [...part.matchAll(/ ([a-z]+):(\d+)/g)].map(([, name, value]) => [name, Number(value)]),
  );
  const count = (name: string): number => counters.get(name) ?? 0;
  const progress = readProgress(part);
  const replication = state === 'Connected' ? 'Established' : state;
  return {
    io: {
      readBytes: count('dr') * KIB,
      writtenBytes: count('dw') * KIB,
      metadataWrites: count('al') + count('bm'),
      lowerPending: count('lo'),
      upperPending: count('ap'),
    },
    link: {
      outOfSyncBytes: count('oos') * KIB,
      replication: readConnection(state) === 'Connected' ? replication : 'Off',
      ...(progress !== undefined && { progress }),
      pending: count('pe'),
      unacknowledged: count('ua'),
    },
  };
}

function readProgress(part: string): DrbdProgress | undefined {
  const [, done] = /(?:sync'ed|verified): *([\d.]+)%/.exec(part) ?? [];
  if (done === undefined) return undefined;
  const percent = Number(done);
  if (part.includes('stalled')) return { percent, bytesPerSecond: 0 };
  const [, time, speed] = /finish: (\d+:\d+:\d+) speed: ([\d,]+)/.exec(part) ?? [];
  if (time === undefined || speed === undefined) return { percent };
  const bytesPerSecond = Number(speed.replaceAll(',', '')) * KIB;
  // Until data has been copied, the estimate is meaningless.
  if (bytesPerSecond === 0) return { percent, bytesPerSecond };
  const remainingSeconds = time.split(':').reduce((sum, each) => sum * 60 + Number(each), 0);
  return { percent, bytesPerSecond, remainingSeconds };
}
