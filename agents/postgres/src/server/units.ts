/** Finds a systemd unit that would start this server at boot, outside the cluster's control. */
import { basename, dirname } from 'node:path';
import { listDirectory } from '../data/disk.ts';
import { keepPostgresStandbySignal } from '../data/marks.ts';
import { postgresConfigFile, type PostgresWorld } from '../world.ts';

const WANTS = '/etc/systemd/system/multi-user.target.wants';

/** Returns the problem and its fix, or undefined if there is no such unit. */
export async function findEnabledPostgresUnit(
  world: Pick<PostgresWorld, 'files' | 'settings'>,
  configFile: string,
  wants = WANTS,
): Promise<string | undefined> {
  const enabled = (await listDirectory(wants)).filter((name) => name.startsWith('postgresql'));
  const problem = (unit: string): string => `the unit ${unit} starts this server at boot`;
  // Debian's postgresql.service starts every cluster whose start.conf has "auto".
  const directory = dirname(configFile);
  const startFile = `${directory}/start.conf`;
  const isAutomatic = /^\s*auto\b/m.test((await world.files.read(startFile)) ?? '');
  if (isAutomatic && enabled.includes('postgresql.service'))
    return `${problem('postgresql.service')}; run: echo manual >${startFile}`;
  const instance = `postgresql@${basename(dirname(directory))}-${basename(directory)}.service`;
  for (const unit of enabled) {
    const text = (await world.files.read(`${wants}/${unit}`)) ?? '';
    const data = /^Environment=["']?PGDATA=([^"'\n]*?)\/*["']?$/m.exec(text)?.[1];
    if (unit === instance || data === world.settings.data)
      return `${problem(unit)}; run: systemctl disable ${unit}`;
  }
  return undefined;
}

/**
 * After a power cut, an enabled unit would start a second primary, which standby.signal prevents. Without such a unit,
 * the primary has no standby.signal, because pg_basebackup would copy it and the restored server would be read-only.
 */
export async function guardPostgresAgainstUnit(world: PostgresWorld): Promise<void> {
  const unit = await findEnabledPostgresUnit(world, postgresConfigFile(world.settings));
  if (unit === undefined) await world.files.remove(`${world.settings.data}/standby.signal`);
  else await keepPostgresStandbySignal(world);
}
