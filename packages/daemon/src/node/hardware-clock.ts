/** Reads the host's hardware clock (RTC). */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const CLOCK = '/sys/class/rtc/rtc0/since_epoch';

/** A broken clock can block every read, so it is abandoned after this many consecutive errors. */
const ERRORS_MAX = 10;

/** Returns a function that reads the clock in milliseconds. */
export function hardwareClock(): () => number | undefined {
  let errors = 0;
  return () => {
    if (errors >= ERRORS_MAX) return undefined;
    try {
      const seconds = Number(readFileSync(CLOCK, 'latin1'));
      errors = 0;
      return seconds * 1000;
    } catch {
      errors += 1;
      return undefined;
    }
  };
}

/**
 * Returns true for a virtual machine without a hardware clock. A container is not judged, because it may be unable to
 * see the clock of its host.
 */
export function canMissPauses(root: string): boolean {
  const has = (path: string): boolean => existsSync(join(root, path));
  if (has(CLOCK) || has('/run/systemd/container') || !has('/proc/cpuinfo')) return false;
  return (
    has('/sys/hypervisor/type') ||
    has('/proc/device-tree/hypervisor') ||
    /^flags\s*:.* hypervisor\b/m.test(readFileSync(join(root, '/proc/cpuinfo'), 'latin1'))
  );
}
