/** Checks that a standby has the extensions, libraries and locales of its databases. Replication works without them. */
import {
  describePostgresModule,
  distributionFamily,
  FIND_MISSING_POSTGRES_MODULES,
  OS_RELEASE,
  postgresContentsScript,
  postgresModuleFile,
  PREFLIGHT_FAILED,
  shellLine,
  quotePostgresText,
} from '@holdfast/base';
import { type PostgresWorld, runAsPostgres } from '../world.ts';
import { postgresServerAt } from './facts.ts';
import { POSTGRES_SESSION_OPTIONS, queryPostgres } from './query.ts';
import { findPostgresServer } from './server.ts';

/** The databases that have not been read by then are left out, so that the preflight action does not time out. */
const READ_MS = 4000;
const MISSING_MAX = 50;

export async function checkPostgresModules(world: PostgresWorld, primary: string): Promise<void> {
  const missing = await neededByPrimary(world, primary, await findMissing(world));
  if (missing.length === 0) return;
  const family = distributionFamily((await world.files.read(OS_RELEASE)) ?? '');
  world.warn(
    'module-missing',
    missing.map((each) => describePostgresModule(each, family)).join('; '),
  );
}

async function findMissing(world: PostgresWorld): Promise<readonly string[]> {
  const server = await findPostgresServer(world);
  if (server?.status !== 'ready') return [];
  const valuesOf = async (
    key: string,
    script: string,
    args: readonly string[],
  ): Promise<string[]> => {
    const env = {
      PGOPTIONS: POSTGRES_SESSION_OPTIONS,
      PGAPPNAME: 'holdfast',
      PGDATABASE: 'postgres',
    };
    const { stdout, failure } = await runAsPostgres(world, ['sh', '-c', script, 'sh', ...args], {
      env,
      timeoutMs: READ_MS,
    });
    if (failure !== undefined)
      world.warn(PREFLIGHT_FAILED, `not all extensions and locales were examined: ${failure}`);
    const lines = stdout
      .split('\n')
      .slice(0, -1)
      .filter((line) => line.startsWith(key));
    return [...new Set(lines.map((line) => line.slice(key.length)))];
  };
  const psql = shellLine(
    `${world.settings.binaries}/psql`,
    '-XAtqw',
    `--host=${server.host}`,
    `--port=${server.port}`,
  );
  const used = await valuesOf('module=', ...postgresContentsScript(psql));
  return (await valuesOf('lacks=', FIND_MISSING_POSTGRES_MODULES, used)).slice(0, MISSING_MAX);
}

/** If the primary works without a file in the standard directories, so does its copy. */
async function neededByPrimary(
  world: PostgresWorld,
  primary: string,
  modules: readonly string[],
): Promise<readonly string[]> {
  if (modules.length === 0) return [];
  const columns = modules
    .map(postgresModuleFile)
    .map((file) =>
      file === undefined
        ? 'true'
        : `(pg_stat_file(${quotePostgresText(file)}, true)).size is not null`,
    );
  const answer = await queryPostgres(
    world,
    postgresServerAt(world, primary),
    `select ${columns.join(', ')}`,
  );
  if (!answer.ok)
    world.warn(PREFLIGHT_FAILED, `the extensions of ${primary} cannot be listed: ${answer.fault}`);
  return modules.filter((_, index) => answer.ok && answer.value.split('|')[index] === 't');
}
