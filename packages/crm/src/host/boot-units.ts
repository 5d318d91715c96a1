/**
 * Queries and changes which units systemd starts at boot. This module works on the symlinks under `root`, so systemd
 * need not be running.
 */
import { runHostProgram } from './run-program.ts';

/** Returns the `units` that are enabled, or an empty list if systemd is not installed. */
export async function enabledBootUnits(
  root: string,
  units: readonly string[],
): Promise<readonly string[]> {
  const states = await Promise.all(
    units.map(async (unit) => {
      const { stdout } = await runHostProgram('systemctl', [`--root=${root}`, 'is-enabled', unit]);
      return /^enabled/.test(stdout);
    }),
  );
  return units.filter((_, index) => states[index]);
}

/** Enables or disables a unit. Returns undefined on success, or an error message. */
export async function changeBootUnit(
  root: string,
  unit: string,
  to: 'enable' | 'disable',
): Promise<string | undefined> {
  const { code, stderr } = await runHostProgram('systemctl', [`--root=${root}`, to, unit]);
  return code === 0 ? undefined : stderr.trim();
}
