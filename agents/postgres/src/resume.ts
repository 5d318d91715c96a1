/** Starts a cleanly stopped primary without recovery, so that it keeps its timeline and its unlogged tables. */
import { fail, ok, type Result } from '@holdfast/agent';
import { postgresTimelineOf } from './data/adoption.ts';
import { readPostgresView } from './election/cluster.ts';
import { checkPostgresDisks } from './data/disk.ts';
import type { PostgresView } from './election/election.ts';
import { findPostgresHold } from './hold.ts';
import { readStoppedPostgresView } from './data/inventory.ts';
import { startPostgresJob } from './data/job.ts';
import { rememberPostgres } from './memory.ts';
import { findPostgresObstacle, type PostgresStanding } from './election/obstacles.ts';
import { pollPostgres } from './server/server.ts';
import { isOwnPostgresShutdown } from './shutdown.ts';
import { describePostgresObstacle, readPostgresStanding } from './election/standing.ts';
import { resumePostgresLines } from './server/start-script.ts';
import { isNewerWalPosition } from '@holdfast/base/postgres-wal';
import type { PostgresWorld } from './world.ts';

const POSITION_WAIT_MS = 2000;

/**
 * Launches the server with its commits blocked, so that a failed start leaves the record as it is and a standby can
 * still take over. Returns false, without launching it, if the server must be promoted through recovery.
 */
export async function resumePostgres(world: PostgresWorld): Promise<Result<boolean, string>> {
  const view = await readStoppedPostgresView(world);
  const hold = await findPostgresHold(world, view);
  if (hold?.kind !== 'clean') return hold === undefined ? ok(false) : fail(hold.reason);
  if (await checkPostgresDisks(world)) return fail('the disk is full or does not accept writes');
  let standing = await readPostgresStanding(world, view, hold);
  await pollPostgres(world, POSITION_WAIT_MS, async () => {
    if (findPostgresObstacle(standing)?.kind !== 'unheard') return true;
    standing = await readPostgresStanding(world, await readPostgresView(world), hold);
    return false;
  });
  const obstacle = findPostgresObstacle(standing);
  if (obstacle !== undefined && obstacle.kind !== 'behind')
    return fail(describePostgresObstacle(world, standing.view, obstacle));
  if (obstacle !== undefined || !mayKeepTimeline(standing, await isOwnPostgresShutdown(world)))
    return ok(false);
  // A successful promotion resets this.
  await rememberPostgres(world, { hasResumeFailed: true });
  const error = await startPostgresJob(world, resumePostgresLines(world));
  return error === undefined ? ok(true) : fail(`cannot start the server: ${error}`);
}

/**
 * If another node had more WAL on this timeline, as it does after a snapshot was rolled back here, the two would
 * diverge without any trace in their histories.
 */
export function mayKeepTimeline(standing: PostgresStanding, isOwnShutdown: boolean): boolean {
  const { view, system, position, peers, isLossAccepted, resumption } = standing;
  if (view.system !== undefined && view.system !== system) return true;
  return peers.every((node) => {
    if (hasOtherData(view, node, system)) return true;
    const role = view.roles.get(node);
    if (role?.kind === 'standby' && role.position !== undefined)
      return !isNewerWalPosition(role.position, position);
    if (view.adopted === view.self) return postgresTimelineOf(view, node) < position.timeline;
    return isOwnShutdown && !isLossAccepted && resumption !== 'forced';
  });
}

function hasOtherData({ reports }: PostgresView, node: string, system: string): boolean {
  return reports.has(node) && reports.get(node)?.system !== system;
}
