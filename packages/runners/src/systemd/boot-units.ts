/**
 * Finds the units that systemd starts at boot. A unit is enabled by a symlink in a `.wants` or `.requires` directory.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';

const FOLDER = '/etc/systemd/system';

/** Returns the enabled units, sorted and without duplicates. Returns an empty list if there is no systemd. */
export function unitsAtBoot(folder = FOLDER): readonly string[] {
  const wanted = namesIn(folder).filter((name) => /\.(wants|requires)$/.test(name));
  return [...new Set(wanted.flatMap((name) => namesIn(join(folder, name))))].sort();
}

function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}
