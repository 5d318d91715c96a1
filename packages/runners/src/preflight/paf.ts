/**
 * Finds a PAF database that replicates asynchronously. The cluster cannot make it synchronous, because that agent would
 * not let the commits continue when the standby fails.
 */
import { shellLine } from '@holdfast/base';
import { findPostgresFiles } from '@holdfast/base/postgres-files';
import { postgresServerOf } from '../postgres-servers.ts';
import type { Inspection } from './inspection.ts';

const CODE = 'asynchronous-replication';

export async function examinePafReplication(inspection: Inspection): Promise<void> {
  const { agent, parameters, resource } = inspection.request.op;
  const server = agent.type === 'pgsqlms' ? postgresServerOf(agent, parameters) : undefined;
  if (server === undefined || parameters['start_opts']?.includes('synchronous_standby_names'))
    return;
  const read = (path: string): Promise<string | undefined> => inspection.text(path);
  const { paths, settings } = await findPostgresFiles(read, server.configFile, server.data);
  // An explicit value is the administrator's choice, even an empty one.
  if (paths.size === 0 || settings.has('synchronous_standby_names')) return;
  const id = resource.replace(/:\d+$/, '');
  inspection.problem(
    CODE,
    `${server.configFile} does not set synchronous_standby_names, so a failover can lose acknowledged commits; use ocf:holdfast:postgres, or accept this with ${shellLine('crm', 'resource', 'meta', id, 'set', 'harmless-warnings', CODE)}`,
  );
}
