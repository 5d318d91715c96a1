/** The control file of the data directory, which can be read whether or not the server runs. */
import { parseWalLocation, type WalPosition } from '@holdfast/base/postgres-wal';
import { POSTGRES_RECOVERY_SETTINGS } from '@holdfast/base';
import { askAsPostgres, type PostgresWorld } from '../world.ts';

const FIRST_USER_OID = 16_384;

export type PostgresControl = {
  /** Assigned by initdb, and the same in all copies of a database. */
  readonly system: string;
  /** `in production`, `shut down`, `shut down in recovery` and so on. */
  readonly state: string;
  readonly checkpoint: WalPosition;
  /** A standby has replayed its WAL at least up to this location. It is 0 on a primary. */
  readonly minRecoveryLocation: bigint;
  readonly segmentBytes: number;
  readonly pageBytes: number;
  /** No table, role or other object has been created since initdb. */
  readonly isBlank: boolean;
  /** This is a base backup whose recovery has begun, but has not reached a consistent state. */
  readonly isInBackup: boolean;
  /** The primary's values of `POSTGRES_RECOVERY_SETTINGS`. */
  readonly settings: ReadonlyMap<string, number>;
};

export async function readPostgresControl(world: PostgresWorld): Promise<PostgresControl> {
  const { data, binaries } = world.settings;
  const text = await askAsPostgres(world, [`${binaries}/pg_controldata`, data], {
    env: { LC_ALL: 'C' },
  });
  const field = (name: string): string => new RegExp(`^${name}: *(.+)$`, 'm').exec(text)?.[1] ?? '';
  return {
    system: field('Database system identifier'),
    state: field('Database cluster state'),
    checkpoint: {
      timeline: Number(field("Latest checkpoint's TimeLineID")),
      location: parseWalLocation(field('Latest checkpoint location')) ?? 0n,
    },
    minRecoveryLocation: parseWalLocation(field('Minimum recovery ending location')) ?? 0n,
    segmentBytes: Number(field('Bytes per WAL segment')),
    pageBytes: Number(field('WAL block size')),
    isBlank:
      field('Database cluster state') === 'shut down' &&
      Number.parseInt(field("Latest checkpoint's NextOID"), 10) < FIRST_USER_OID,
    isInBackup: (parseWalLocation(field('Backup start location')) ?? 0n) > 0n,
    settings: new Map(
      Object.entries(POSTGRES_RECOVERY_SETTINGS).map(([name, label]) => [
        name,
        Number(field(`${label} setting`)),
      ]),
    ),
  };
}
