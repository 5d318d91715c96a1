/**
 * Guards Debian's unit of a PostgreSQL server that another project's agent runs. Such an agent calls `pg_ctl` itself, so
 * the unit is never placed on any node. By default it starts at boot, which makes a fenced primary writable again.
 */
import { join, resolve } from 'node:path';
import { findPostgresFiles } from '@holdfast/base/postgres-files';
import { listVisibleNames, readTextIfPresent } from '../../metadata/files.ts';
import { type PostgresServer, postgresServerOf } from '../../postgres-servers.ts';
import type { SystemdUnitCommands } from '../unit-commands.ts';
import { UNIT_NAME } from '../unit-properties.ts';
import type { ConfiguredDatabase, GuardClaim } from './guards.ts';

const CLUSTERS = '/etc/postgresql';

/** Returns undefined if systemd does not respond. */
export async function databaseClaims(
  work: SystemdUnitCommands,
  databases: readonly ConfiguredDatabase[],
): Promise<readonly GuardClaim[] | undefined> {
  const claims: GuardClaim[] = [];
  for (const { resource, guard, agent, parameters } of databases) {
    const server = guard === 'none' ? undefined : postgresServerOf(agent, parameters);
    for (const name of server === undefined ? [] : await findDebianUnits(server)) {
      const unit = await work.look(name);
      if (unit === undefined) return undefined;
      claims.push({ resource, guard, unit, parts: [], isPlaced: false });
    }
  }
  return claims;
}

/** The data directory is never read, because its filesystem may hang. */
export async function findDebianUnits(
  { data, configFile }: PostgresServer,
  clusters = CLUSTERS,
): Promise<readonly string[]> {
  const read = async (path: string): Promise<string | undefined> =>
    path.startsWith(`${clusters}/`) ? readTextIfPresent(path) : undefined;
  const units: string[] = [];
  for (const version of await listVisibleNames(clusters))
    for (const name of await listVisibleNames(join(clusters, version))) {
      const file = join(clusters, version, name, 'postgresql.conf');
      const { settings } = await findPostgresFiles(read, file, data);
      if (file === configFile || resolve('/', settings.get('data_directory') ?? '') === data)
        units.push(`postgresql@${version}-${name}.service`);
    }
  return units.filter((unit) => UNIT_NAME.test(unit));
}
