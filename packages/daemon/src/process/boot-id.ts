import { readFileSync } from 'node:fs';

/** Returns the kernel's boot ID, which changes with every boot. */
export function bootId(): string {
  return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8');
}
