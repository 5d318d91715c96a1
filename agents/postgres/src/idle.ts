/** The monitor of an instance that is held, or that is recovering a restored backup. */
import { type Outcome, success } from '@holdfast/agent';
import { isPostgresSuperseded } from './data/adoption.ts';
import { publishPostgresReport, readPostgresView } from './election/cluster.ts';
import { findPostgresHold, publishPostgresHold, standHeldPostgres } from './hold.ts';
import { readStoppedPostgresView } from './data/inventory.ts';
import type { PostgresJob } from './data/job.ts';
import { queryOwnPostgres } from './server/query.ts';
import { findPostgresServer, readPostgresEnd } from './server/server.ts';
import { launchPostgresStandby } from './standby.ts';
import type { PostgresWorld } from './world.ts';

export async function tendHeldPostgres(world: PostgresWorld): Promise<Outcome> {
  const view = await readStoppedPostgresView(world);
  const hold = await findPostgresHold(world, view);
  if (hold === undefined || (await isPostgresSuperseded(world, view)))
    return launchPostgresStandby(world);
  await publishPostgresHold(world, view, hold);
  if (hold.kind !== 'clean') return success;
  const outcome = await standHeldPostgres(world, view, hold);
  return outcome ?? launchPostgresStandby(world, { needsServer: true });
}

/** A failed recovery is not retried, because only an administrator can correct its target or its archive. */
export async function tendPostgresRestore(
  world: PostgresWorld,
  job: PostgresJob | undefined,
): Promise<Outcome> {
  const server = await findPostgresServer(world);
  if (server === undefined && job === undefined) return launchPostgresStandby(world);
  let reason = 'the restored backup is being recovered, as recovery.signal requests';
  if (server === undefined && job?.kind === 'failed')
    reason = `the recovery failed: ${await readPostgresEnd(world)}. Stop the resource, correct the restore, and start the resource again`;
  else if (server?.status === 'ready') {
    const sql = 'select pg_is_in_recovery() and pg_is_wal_replay_paused()';
    const paused = await queryOwnPostgres(world, server, sql);
    if (paused.ok && paused.value === 't')
      reason =
        'the restore has paused at its recovery target; check the data, and then run SELECT pg_wal_replay_resume()';
  }
  await publishPostgresReport(world, { origin: 'restore' });
  await publishPostgresHold(world, await readPostgresView(world), { kind: 'untouched', reason });
  return success;
}
