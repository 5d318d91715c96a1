/** A PostgreSQL primary and its standby. */
import { listOf } from '@holdfast/base';
import { isAgent } from '../common/preparation.ts';
import { preparePostgres } from './prepare.ts';
import { findDatabaseHolders, rebuildPostgres } from './rebuild.ts';
import { postgresRemoval } from './remove.ts';
import type { Workload } from '../common/workload.ts';
import { PASSWORD, type PasswordStep } from './password.ts';
import { findStaleOriginal, standbyProgress } from './standby.ts';
import { inspectAndPlan, listDatabases } from './recipe.ts';
import { readPostgresSetup } from './inspect.ts';
import { planDatabaseMove } from './move-database.ts';
import { POSTGRES_OPTIONS, type PostgresAnswers, postgresQuestions } from './questions.ts';
import { withSharedFilesChecked } from '../common/shared-files.ts';

declare module '../common/plan.ts' {
  interface Steps {
    readonly password: PasswordStep;
  }
  interface Replicas {
    readonly postgres: { readonly kind: 'postgres'; readonly psql: string };
  }
}

export const POSTGRES: Workload<PostgresAnswers> = {
  name: 'postgres',
  options: POSTGRES_OPTIONS,
  roles: { address: ['address'], exclusive: ['address'] },
  questions: postgresQuestions,
  readSetup: readPostgresSetup,
  survey: listDatabases,
  describe: ({ address = [], data = '' }) => ({
    application: `PostgreSQL at ${listOf(address)}`,
    data: data === 'new' ? 'a new database' : `the database of ${data}`,
    claims: address,
  }),
  plan: withSharedFilesChecked(inspectAndPlan),
  owns: isAgent('ocf:holdfast:postgres'),
  steps: { password: PASSWORD },
  storage: {
    findHolders: findDatabaseHolders,
    canChooseCopy: true,
    copyProgress: (nodes, replica, meter) =>
      replica.kind === 'postgres' ? standbyProgress(nodes, replica.psql, meter) : undefined,
    findRollbackObstacle: findStaleOriginal,
    planMove: (target, resource) =>
      resource.volume === undefined ? planDatabaseMove(target, resource) : undefined,
  },
  prepare: preparePostgres,
  rebuild: rebuildPostgres,
  remove: postgresRemoval,
};
