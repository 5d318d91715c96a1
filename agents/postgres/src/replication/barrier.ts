/** Finds out when a change of synchronous_standby_names applies to every commit. */
import { readPostgresMemory, rememberPostgres } from '../memory.ts';
import { executePostgres, type PostgresProcess, psqlCommand } from '../server/query.ts';
import { pollPostgres } from '../server/server.ts';
import { postgresEnvironment, type PostgresWorld } from '../world.ts';

/**
 * Commits wait only after the checkpointer has read the new setting, which it does before it starts a checkpoint. On
 * a busy server a checkpoint can exceed the monitor's timeout, so the checkpoint runs in the background.
 */
export async function passPostgresBarrier(
  world: PostgresWorld,
  server: PostgresProcess,
  waitMs: number,
): Promise<boolean> {
  const ask = (sql: string): Promise<string> => executePostgres(world, server, sql);
  const barrier =
    (await readPostgresMemory(world)).barrier ??
    (await ask("select pg_current_wal_insert_lsn() - '0/0'"));
  await rememberPostgres(world, { barrier });
  const isPassed = async (): Promise<boolean> =>
    (await ask(`select redo_lsn - '0/0' >= ${BigInt(barrier)} from pg_control_checkpoint()`)) ===
    't';
  if (await isPassed()) return true;
  const name = 'holdfast-checkpoint';
  const running = `select count(*) from pg_stat_activity where application_name = '${name}'`;
  if ((await ask(running)) === '0') {
    const psql = psqlCommand(world, {
      host: server.host,
      port: server.port,
      application_name: name,
    });
    const { user } = world.settings;
    await world.launch(['runuser', '-u', user, '--', ...psql, '--command=checkpoint'], {
      directory: '/',
      env: postgresEnvironment(world.settings),
    });
  }
  return pollPostgres(world, waitMs, isPassed);
}
