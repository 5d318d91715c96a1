/** Strict synchronous mode, in which no commit is acknowledged while only one server has it. */
import { isDurableCommitSetting, readPostgresConfiguration } from '../server/configuration.ts';
import { type PostgresFacts, requirePostgresFacts } from '../server/facts.ts';
import { changePostgresSettings, type PostgresProcess } from '../server/query.ts';
import { pollPostgres } from '../server/server.ts';
import { synchronousStandbyNames } from './synchronous.ts';
import type { PostgresWorld } from '../world.ts';

const RELOAD_MS = 5000;

/** Returns the value of synchronous_standby_names with which a server starts and is promoted. */
export function initialStandbyNames({ settings }: Pick<PostgresWorld, 'settings'>): string {
  return synchronousStandbyNames([], settings.isStrict);
}

/** Prepares a standby for its promotion if the mode has changed since the server started. */
export async function applyInitialStandbyNames(
  world: PostgresWorld,
  server: PostgresProcess,
  { isStandby, standbyNames }: PostgresFacts,
): Promise<void> {
  const names = initialStandbyNames(world);
  if (!isStandby || standbyNames === names) return;
  await changePostgresSettings(world, server, { synchronous_standby_names: names });
  const isApplied = async (): Promise<boolean> =>
    (await requirePostgresFacts(world, server)).standbyNames === names;
  if (world.settings.isStrict && !(await pollPostgres(world, RELOAD_MS, isApplied)))
    throw new Error('the server does not apply synchronous_standby_names; see its log');
}

/**
 * A standby that a systemd unit has started lacks the agent's `synchronous_commit`. After its promotion, it would
 * acknowledge commits alone until the first monitor.
 */
export async function enforceStrictCommits(
  world: PostgresWorld,
  server: PostgresProcess,
): Promise<void> {
  if (!world.settings.isStrict) return;
  const { synchronousCommit } = await readPostgresConfiguration(world, server);
  if (!isDurableCommitSetting(synchronousCommit))
    await changePostgresSettings(world, server, { synchronous_commit: 'on' });
}

export function warnOfStrictMode(world: PostgresWorld, { standbys }: PostgresFacts): void {
  if (!world.settings.isStrict || standbys.some(({ isSynchronous }) => isSynchronous)) return;
  world.warn(
    'commits-blocked',
    `commits are blocked until a standby replicates, because synchronous_strict is set. To continue with one copy: crm resource param ${world.resource} set synchronous_strict false`,
  );
}
