/**
 * Finds the units that systemd starts at boot. A unit is enabled by a symlink in a `.wants` or `.requires` directory.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';

const DIRECTORY = '/etc/systemd/system';

/** Returns the enabled units, sorted and without duplicates. Returns an empty list if there is no systemd. */
export function unitsAtBoot(directory = DIRECTORY): readonly string[] {
  const wanted = namesIn(directory).filter((name) => /\.(wants|requires)$/.test(name));
  return [...new Set(wanted.flatMap((name) => namesIn(join(directory, name))))].sort();
}

function namesIn(directory: string): readonly string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}
