/** A PostgreSQL primary and its standby. */
import type { WorkloadKind } from '../common/workload.ts';
import { isAgent } from '../common/preparation.ts';
import { preparePostgres } from './prepare.ts';
import { findDatabaseHolders, rebuildPostgres } from './rebuild.ts';
import { postgresRemoval } from './remove.ts';

export const POSTGRES: WorkloadKind = {
  owns: isAgent('ocf:holdfast:postgres'),
  inspect: findDatabaseHolders,
  plan: preparePostgres,
  rebuild: rebuildPostgres,
  remove: postgresRemoval,
};
