/** Derives the settings of the local server from the resource parameters. */
import { existsSync, readdirSync } from 'node:fs';
import { postgresDirectories, readPostgresAddresses, RED_HAT_POSTGRES } from '@holdfast/base';
import { findPostgresFiles } from '@holdfast/base/postgres-files';
import type { TimedAgentContext } from '@holdfast/agent';
import { MEGABYTE, postgresConfigFile, type PostgresSettings } from './world.ts';

type Given = Pick<TimedAgentContext, 'files'> & {
  readonly parameters: {
    readonly pgdata: string;
    readonly synchronous: boolean | undefined;
    readonly synchronous_strict: boolean;
    readonly max_lag: number;
    readonly max_lag_time: number;
    readonly replication_timeout: number;
    readonly max_slot_size: number | undefined;
    readonly create_on: string | undefined;
    readonly password: string | undefined;
    readonly addresses: string;
    readonly port: number;
    readonly user: string;
    readonly bindir: string | undefined;
    readonly config_file: string | undefined;
    readonly log_file: string | undefined;
    readonly keep_diverged: boolean;
    readonly stop_timeout: number;
  };
};

const DEBIAN = '/usr/lib/postgresql';

export async function readPostgresSettings(given: Given): Promise<PostgresSettings> {
  const { pgdata: data, create_on: createOn, bindir, ...rest } = given.parameters;
  const binaries = bindir ?? (await findBinaries(given, data));
  return {
    ...{ data, binaries, port: rest.port, user: rest.user, password: rest.password },
    hasDefaultBinaries: bindir === undefined,
    configFile: rest.config_file,
    logFile: rest.log_file ?? `${data}.log`,
    addresses: readPostgresAddresses(rest.addresses),
    isSynchronous: rest.synchronous_strict || (rest.synchronous ?? !(await declinesToWait(given))),
    isStrict: rest.synchronous_strict,
    maxLagBytes: rest.max_lag * MEGABYTE,
    maxLagMs: rest.max_lag_time,
    replicationTimeoutMs: rest.replication_timeout,
    maxSlotBytes: rest.max_slot_size === undefined ? undefined : rest.max_slot_size * MEGABYTE,
    createOn,
    keepsDiverged: rest.keep_diverged,
    stopMs: rest.stop_timeout,
  };
}

/** Returns true if the administrator has configured the whole server not to wait for any standby. */
async function declinesToWait({ files, parameters }: Given): Promise<boolean> {
  const { pgdata: data, config_file: configFile } = parameters;
  const read = (path: string): Promise<string | undefined> =>
    files.read(path).catch(() => undefined);
  const { settings } = await findPostgresFiles(
    read,
    postgresConfigFile({ data, configFile }),
    data,
  );
  return /^(off|local|false|no|0)$/i.test(settings.get('synchronous_commit') ?? '');
}

/** Returns the bin directory for the data's major version, or for the newest installed one if there is no data. */
async function findBinaries({ files }: Given, data: string): Promise<string> {
  // A stop must work even if the disk has failed.
  const version = (await files.read(`${data}/PG_VERSION`).catch(() => undefined))?.trim();
  if (version !== undefined) return postgresBinariesOf(version);
  const names = [DEBIAN, '/usr', '/usr/lib'].flatMap((path) =>
    existsSync(path) ? readdirSync(path) : [],
  );
  const versions = names
    .flatMap((name) => /^(?:pgsql-|postgresql)?(\d+)$/.exec(name)?.[1] ?? [])
    .sort((a, b) => Number(b) - Number(a));
  return findServer(versions) ?? DEBIAN;
}

/** Returns the bin directory of a major version, or Debian's if no server is installed. */
export function postgresBinariesOf(version: string): string {
  return findServer([version]) ?? postgresDirectories(version)[0];
}

/** A directory that has only the client programs is skipped. */
function findServer(versions: readonly string[]): string | undefined {
  return [...versions.flatMap(postgresDirectories), RED_HAT_POSTGRES].find((directory) =>
    existsSync(`${directory}/postgres`),
  );
}
