/**
 * Determines whether commits have actually waited for the standby.
 *
 * The parameters say only what this node's agent would do as the primary. The last primary may have been asynchronous
 * nevertheless: its agent had not applied a change yet, or it has another default. A failover that assumed otherwise
 * would not fetch the old primary's remaining WAL, and would treat acknowledged commits as unconfirmed ones. The
 * primary's mark `alone` shows what it did, and each standby keeps a note of that for the time when the primary is gone.
 */
import {
  notePostgresMark,
  type PostgresAlone,
  postgresMarks,
  readPostgresAlone,
} from '../data/marks.ts';
import { findPostgresPrimary, type PostgresView } from '../election/election.ts';
import type { PostgresWorld } from '../world.ts';

/** Returns true if the mark counts a standby as complete although commits did not wait for it. */
function isAsynchronous(alone: PostgresAlone | undefined): boolean {
  return alone !== undefined && alone.covered.length > 0 && alone.isSynchronous !== true;
}

/** Returns true if replication is synchronous, and was when this node last was the primary or followed one. */
export async function havePostgresCommitsWaited(world: PostgresWorld): Promise<boolean> {
  if (!world.settings.isSynchronous || isAsynchronous(await readPostgresAlone(world))) return false;
  return (await world.files.read(postgresMarks(world).unawaited)) === undefined;
}

/** Like `havePostgresCommitsWaited`, but first notes what the other nodes report. */
export async function observePostgresMode(
  world: PostgresWorld,
  { self, reports, roles, states }: PostgresView,
): Promise<boolean> {
  const isUnawaited =
    world.settings.isSynchronous &&
    [...reports].some(
      ([node, { alone }]) =>
        node !== self && states.get(node) === 'complete' && isAsynchronous(alone),
    );
  if (isUnawaited || findPostgresPrimary(roles, self) !== undefined)
    await notePostgresUnawaited(world, isUnawaited);
  return !isUnawaited && havePostgresCommitsWaited(world);
}

export function notePostgresUnawaited(world: PostgresWorld, isUnawaited: boolean): Promise<void> {
  return notePostgresMark(world, 'unawaited', isUnawaited ? '' : undefined);
}
