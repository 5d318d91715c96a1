/** The state and statistics of every volume that is up, for metrics. */
import { type DrbdHost, readDrbdResources, readDrbdStatus } from './ask.ts';
import type { DrbdResource } from './conf.ts';
import { parseDrbdJson, parseDrbdSetupStatus, readDrbdProgress } from './setup-status.ts';
import type { DrbdIo, DrbdProgress, DrbdStatus } from './status.ts';
import { findDrbdProblems } from './sync.ts';

type Statistics = Readonly<Record<string, number>>;
type Fields = Readonly<Record<string, unknown>>;

export type DrbdVolumeFacts = {
  readonly resource: string;
  readonly volume: number;
  readonly role: string;
  readonly disk: string;
  readonly hasQuorum: boolean;
  readonly isInSync: boolean;
  readonly statistics: Statistics;
  readonly peers: readonly {
    readonly id: string;
    readonly connection: string;
    readonly role: string;
    readonly disk: string;
    readonly statistics: Statistics;
  }[];
};

/** Returns undefined if DRBD cannot be queried. */
export async function readDrbdVolumeFacts(
  host: DrbdHost,
): Promise<readonly DrbdVolumeFacts[] | undefined> {
  const { code, stdout } = await host.run(['drbdsetup', 'status', '--json']);
  const resources = await readDrbdResources(host);
  // DRBD 8.4 does not support this command.
  if (code === 0 && stdout.trimStart().startsWith('['))
    return parseVolumes(stdout, resources.ok ? resources.value : []);
  if (!resources.ok) return undefined;
  const facts: DrbdVolumeFacts[] = [];
  for (const resource of resources.value) {
    const status = await readDrbdStatus(host, resource);
    if (!status.ok) return undefined;
    if (status.value !== undefined) facts.push(...volumesOfStatus(resource.name, status.value));
  }
  return facts;
}

function volumesOfStatus(resource: string, status: DrbdStatus): readonly DrbdVolumeFacts[] {
  return status.volumes.map(({ volume, disk, io }) => ({
    ...{ resource, volume, disk, role: status.role, hasQuorum: true },
    isInSync: isVolumeInSync(status, volume),
    statistics: io === undefined ? {} : statisticsOf(io),
    peers: status.peers.flatMap(({ name, connection, role, volumes }) =>
      volumes
        .filter((each) => each.volume === volume)
        .map((each) => ({
          ...{ id: name, connection, role, disk: each.disk },
          statistics: { 'out-of-sync': each.outOfSyncBytes / 1024, ...progressOf(each.progress) },
        })),
    ),
  }));
}

function isVolumeInSync(status: DrbdStatus, volume: number): boolean {
  return !findDrbdProblems(status).some((problem) => (problem.volume ?? volume) === volume);
}

function statisticsOf(io: DrbdIo): Statistics {
  return {
    read: io.readBytes / 1024,
    written: io.writtenBytes / 1024,
    'lower-pending': io.lowerPending,
    'upper-pending': io.upperPending,
  };
}

/** DRBD 8.4 and 9 report these differently, so the names are not those of `drbdsetup`. */
function progressOf(progress: DrbdProgress | undefined): Statistics {
  const { bytesPerSecond, remainingSeconds } = progress ?? {};
  return numbersOf({ 'copy-rate': bytesPerSecond, 'copy-remaining': remainingSeconds });
}

/** `defined` shows which peers have a copy. */
function parseVolumes(
  json: string,
  defined: readonly DrbdResource[],
): readonly DrbdVolumeFacts[] | undefined {
  try {
    return listOf(parseDrbdJson(json)).flatMap((resource) => {
      const name = String(resource['name']);
      const definition = defined.find((each) => each.name === name) ?? { name, hosts: [] };
      const status = parseDrbdSetupStatus(JSON.stringify([resource]), definition);
      return listOf(resource['devices']).map((device) => ({
        ...volumeOf(resource, device),
        isInSync: status !== undefined && isVolumeInSync(status, Number(device['volume'])),
      }));
    });
  } catch {
    return undefined;
  }
}

function volumeOf(resource: Fields, device: Fields): Omit<DrbdVolumeFacts, 'isInSync'> {
  return {
    resource: String(resource['name']),
    volume: Number(device['volume']),
    role: String(resource['role']),
    disk: String(device['disk-state']),
    hasQuorum: device['quorum'] !== false,
    statistics: numbersOf(device),
    peers: listOf(resource['connections']).flatMap((connection) =>
      listOf(connection['peer_devices'])
        .filter(({ volume }) => volume === device['volume'])
        .map((peer) => ({
          id: String(connection['peer-node-id']),
          connection: String(connection['connection-state']),
          role: String(connection['peer-role']),
          disk: String(peer['peer-disk-state']),
          statistics: { ...numbersOf(peer), ...progressOf(readDrbdProgress(peer)) },
        })),
    ),
  };
}

function listOf(value: unknown): readonly Fields[] {
  return Array.isArray(value) ? (value as Fields[]) : [];
}

function numbersOf(fields: Fields): Statistics {
  return Object.fromEntries(
    Object.entries(fields).filter(
      (entry): entry is [string, number] => typeof entry[1] === 'number',
    ),
  );
}
