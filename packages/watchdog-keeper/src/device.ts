/**
 * A watchdog of the kernel. From the moment it is opened it resets the machine unless it is written to
 * in time; only a `V` before the close calls it off.
 */
import {
  closeSync,
  constants,
  openSync,
  readFileSync,
  statSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { errorMessage, fail, type Milliseconds, ok, type Result } from '@holdfast/base';
import type { WatchdogGuardEnding } from '@holdfast/watchdog';
import { WATCHDOG_HELD, setWatchdogTimeout } from './device-timeout.ts';

export type WatchdogDevice = {
  readonly name: string;
  readonly isStandIn: boolean;
  /** What is odd about it, each a sentence. */
  readonly warnings: readonly string[];
  readonly feed: () => void;
  /** Calls `onDone` when it is switched off for good. */
  readonly disarm: (onDone: () => void) => void;
  /** Ends the machine at once, where that can be done. */
  readonly endMachine: (how: WatchdogGuardEnding) => void;
};

/** The kernel's words for it (Documentation/admin-guide/sysrq): reboot, power off, crash. */
const SYSRQ: Readonly<Record<WatchdogGuardEnding, string>> = {
  reset: 'b',
  off: 'o',
  crashdump: 'c',
};

/** `/dev/watchdog` of old: a miscellaneous device with this number. */
const MISC_MAJOR = 10;
const WATCHDOG_MINOR = 130;

export function openWatchdog(
  path: string,
  timeoutMs: Milliseconds,
): Result<WatchdogDevice, string> {
  const trouble = notAWatchdog(path);
  if (trouble !== undefined) return fail(trouble);
  const set = setWatchdogTimeout(path, timeoutMs);
  if (!set.ok) return set;
  let file: number;
  try {
    // Never with O_CREAT: where the driver is missing it would make a plain file that guards nothing.
    file = openSync(path, constants.O_WRONLY);
  } catch (cause) {
    return fail(`could not open ${path}: ${words(cause)}; ${WATCHDOG_HELD}`);
  }
  const write = (text: string): void => {
    writeSync(file, text);
  };
  return ok({
    name: `${path} (${set.value.identity})`,
    isStandIn: false,
    warnings: set.value.warnings,
    feed: () => {
      write('\0');
    },
    disarm: (onDone) => {
      write('V');
      closeSync(file);
      onDone();
    },
    endMachine: endMachineBySysrq,
  });
}

/** At once, without a word to anybody; only for a machine that has a real watchdog. */
export function endMachineBySysrq(how: WatchdogGuardEnding): void {
  writeFileSync('/proc/sysrq-trigger', SYSRQ[how]);
}

/** Returns why the path is not a watchdog device, without opening it, or undefined if it is one. */
export function notAWatchdog(path: string): string | undefined {
  let found;
  try {
    found = statSync(path);
  } catch (cause) {
    const isAbsent = cause instanceof Error && 'code' in cause && cause.code === 'ENOENT';
    return isAbsent
      ? `watchdog ${path} does not exist: load its driver (modprobe softdog if there is no hardware watchdog), or set SBD_WATCHDOG_DEV to another device`
      : `${path} cannot be accessed: ${words(cause)}`;
  }
  if (!found.isCharacterDevice())
    return `${path} is not a character device: remove it and load the watchdog driver`;
  const major = (found.rdev >> 8) & 0xfff;
  const minor = (found.rdev & 0xff) | ((found.rdev >> 12) & 0xfff00);
  if (major === MISC_MAJOR && minor === WATCHDOG_MINOR) return undefined;
  const majors = readFileSync('/proc/devices', 'utf8');
  return new RegExp(`^ *${major} watchdog$`, 'm').test(majors)
    ? undefined
    : `${path} is not a watchdog device; set SBD_WATCHDOG_DEV to a watchdog`;
}

function words(cause: unknown): string {
  return errorMessage(cause);
}
