/** Creates the initial database. This happens only once in the lifetime of a cluster. */
import { fail, ok, type Result } from '@holdfast/agent';
import { quoteShellWord, shellLine } from '@holdfast/base';
import type { PostgresView } from '../election/election.ts';
import {
  acceptPostgresLossCommand,
  isPostgresLossAccepted,
  postgresPeers,
} from '../election/standing.ts';
import type { PostgresSettings, PostgresWorld } from '../world.ts';

/** Initial server settings. `wal_keep_size` retains WAL so that a standby can catch up after an outage. */
const SETTINGS = ["listen_addresses = '*'", 'wal_keep_size = 512MB'];

/**
 * Returns the shell commands that create the database. The data directory is built under a temporary name and moved
 * into place only when it is complete.
 */
export function createPostgresLines(settings: PostgresSettings): Result<readonly string[], string> {
  const { data, binaries, user, password } = settings;
  if (password === undefined)
    return fail('create_on needs password, which the nodes use to log in to each other');
  const [fresh, secret] = [`${data}.holdfast-copy`, `${data}.holdfast-secret`];
  const access = ['all', 'replication'].map(
    (database) => `host ${database} all samenet scram-sha-256`,
  );
  const append = (lines: readonly string[], file: string): string =>
    `printf '%s\\n' ${shellLine(...lines)} >>${quoteShellWord(`${fresh}/${file}`)}`;
  return ok([
    shellLine('rm', '-rf', fresh),
    `(umask 077; printf '%s\\n' "$PGPASSWORD" >${quoteShellWord(secret)})`,
    shellLine(
      ...[`${binaries}/initdb`, `--pgdata=${fresh}`, `--username=${user}`, `--pwfile=${secret}`],
      ...['--auth-local=peer', '--auth-host=scram-sha-256', '--data-checksums'],
      ...['--encoding=UTF8', '--locale=C.UTF-8'],
    ),
    shellLine('rm', '-f', secret),
    append(SETTINGS, 'postgresql.conf'),
    append(access, 'pg_hba.conf'),
    // rmdir fails unless the directory is empty, so existing files are never removed.
    `if [ -e ${quoteShellWord(data)} ]; then ${shellLine('rmdir', data)}; fi`,
    shellLine('mv', fresh, data),
  ]);
}

/** A new database must never replace one that exists on another node or that previously existed in the cluster. */
export async function mayCreatePostgres(
  world: PostgresWorld,
  view: PostgresView,
): Promise<boolean> {
  if (world.settings.createOn !== view.self || view.states.size > 0) return false;
  const peers = postgresPeers(world, view);
  if (peers.some((node) => view.reports.get(node)?.system !== undefined)) return false;
  const silent = peers.filter(
    (node) => !view.reports.has(node) && view.roles.get(node)?.kind !== 'empty',
  );
  if (silent.length === 0 || (await isPostgresLossAccepted(world))) return true;
  world.warn(
    'no-primary',
    `the database has not been created yet: waiting for ${silent.join(', ')}, which may have one. To create an empty one now, which lacks their data: ${acceptPostgresLossCommand(world)}`,
  );
  return false;
}
