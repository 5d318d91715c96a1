import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Returns the kernel's boot ID, which changes with every boot. */
export function bootId(): string {
  return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8');
}

/**
 * Returns an ID that changes with every boot of this node, or undefined if it cannot be stored. A container shares the
 * kernel's boot ID with its host, so the ID includes a random value that lasts as long as the run directory.
 */
export function nodeBootId(runDirectory: string): string | undefined {
  const path = join(runDirectory, 'boot-id');
  try {
    if (!existsSync(path)) writeFileSync(path, randomUUID());
    return `${bootId().trim()}/${readFileSync(path, 'utf8')}`;
  } catch {
    return undefined;
  }
}
