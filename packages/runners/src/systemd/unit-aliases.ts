/**
 * Remembers which unit runs under an alias. `systemctl disable` or a package upgrade can remove the alias while the
 * unit runs, and systemd then reports that name as inactive. The state directory is empty after a boot.
 */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { resourceFileName } from '@holdfast/base';
import { UNIT_NAME } from './unit-properties.ts';

export function recallAliasTarget(stateFolder: string, alias: string): string | undefined {
  try {
    const unit = readFileSync(aliasFile(stateFolder, alias), 'utf8');
    return UNIT_NAME.test(unit) ? unit : undefined;
  } catch {
    return undefined;
  }
}

/** Stores the unit, or forgets it if `unit` is undefined. */
export function storeAliasTarget(
  stateFolder: string,
  alias: string,
  unit: string | undefined,
): void {
  try {
    if (unit === undefined) rmSync(aliasFile(stateFolder, alias), { force: true });
    else if (unit !== recallAliasTarget(stateFolder, alias))
      writeFileSync(aliasFile(stateFolder, alias), unit);
  } catch {
    // A full state directory must not fail a running unit, and the next monitor tries again.
  }
}

function aliasFile(stateFolder: string, alias: string): string {
  return join(stateFolder, `systemd-${resourceFileName(alias, 'systemd-.alias')}.alias`);
}
