/**
 * A kernel watchdog device. Once opened, the device resets the machine unless it is written to before the timeout
 * expires. The only way to disarm the device is to write `V` before closing it (magic close).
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
import {
  errorMessage,
  fail,
  isMissingFileError,
  type Milliseconds,
  ok,
  type Result,
} from '@holdfast/base';
import type { WatchdogGuardEnding } from '@holdfast/watchdog';
import { WATCHDOG_HELD, setWatchdogTimeout } from './device-timeout.ts';

export type WatchdogDevice = {
  readonly name: string;
  readonly isStandIn: boolean;
  /** Warning messages about the device. */
  readonly warnings: readonly string[];
  readonly feed: () => void;
  /** Disarms the watchdog and then calls `onDone`. */
  readonly disarm: (onDone: () => void) => void;
  /** Resets, powers off or crashes the machine immediately, if possible. */
  readonly endMachine: (how: WatchdogGuardEnding) => void;
};

/** SysRq commands for reboot, power off and crash (Documentation/admin-guide/sysrq). */
const SYSRQ: Readonly<Record<WatchdogGuardEnding, string>> = {
  reset: 'b',
  off: 'o',
  crashdump: 'c',
};

/** Device numbers of the legacy `/dev/watchdog`, which is a miscellaneous device. */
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
    // Never use O_CREAT. If the driver were missing, that flag would create a regular file, which provides no
    // protection.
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

/** Takes the machine down immediately, without any shutdown. Use this only on a machine with a real watchdog. */
export function endMachineBySysrq(how: WatchdogGuardEnding): void {
  writeFileSync('/proc/sysrq-trigger', SYSRQ[how]);
}

/** Returns the reason why the path is not a watchdog device, or undefined if it is one. The path is not opened. */
export function notAWatchdog(path: string): string | undefined {
  let found;
  try {
    found = statSync(path);
  } catch (cause) {
    const isAbsent = isMissingFileError(cause);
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
