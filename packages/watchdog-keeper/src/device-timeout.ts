/** Sets the timeout of a kernel watchdog and reads it back from the device. */
import { spawnSync } from 'node:child_process';
import { readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { fail, formatDuration, type Milliseconds, ok, type Result } from '@holdfast/base';
import { SOFTDOG } from '@holdfast/watchdog';

export const WATCHDOG_HELD =
  'only one program can use a watchdog at a time: stop the other program (sbd, watchdog, or RuntimeWatchdogSec in systemd)';

const CLASS_DIRECTORY = '/sys/class/watchdog';

type Described = { readonly identity: string; readonly warnings: readonly string[] };

/**
 * Sets and verifies the timeout. Call this before opening the device: only one process can have the device open at a
 * time, and the device retains the timeout.
 *
 * A device that does not report its timeout is rejected. If the actual timeout were longer than expected, this node
 * could still be running when the other nodes assume that it has been reset.
 */
export function setWatchdogTimeout(
  path: string,
  timeoutMs: Milliseconds,
  classDirectory = CLASS_DIRECTORY,
): Result<Described, string> {
  const seconds = String(timeoutMs / 1000);
  const set = runWdctl(['--settimeout', seconds, path]);
  if (!set.ok)
    return fail(
      `could not set the timeout of ${path} to ${seconds} s: ${set.fault}; ${WATCHDOG_HELD}`,
    );
  const facts = readFacts(path, classDirectory);
  if (facts.timeout === undefined)
    return fail(`${path} does not report its timeout: use another watchdog (${facts.trouble})`);
  if (facts.timeout * 1000 !== timeoutMs)
    return fail(
      `${path} has a timeout of ${facts.timeout} s instead of ${formatDuration(timeoutMs)}: set SBD_WATCHDOG_TIMEOUT=${facts.timeout}, or use another watchdog`,
    );
  const warnings: string[] = [];
  if (!facts.hasMagicClose)
    warnings.push(
      `${path} is disarmed whenever it is closed, even if the watchdog keeper is killed`,
    );
  if (facts.isNoWayOut)
    warnings.push(
      `${path} cannot be disarmed (nowayout): even a clean stop will reset this machine`,
    );
  return ok({ identity: facts.identity, warnings });
}

/** Returns an error message if the kernel reports that the device is open. */
export function watchdogInUse(path: string): string | undefined {
  const isActive = readEntry(path, CLASS_DIRECTORY, 'state') === 'active';
  return isActive ? `${path} is in use; ${WATCHDOG_HELD}` : undefined;
}

export function isSoftdog(path: string, classDirectory = CLASS_DIRECTORY): boolean {
  return readEntry(path, classDirectory, 'identity') === SOFTDOG.identity;
}

/** Returns the reason why a setup should use the device only if the user has named it. The device is not opened. */
export function watchdogRisk(path: string, classDirectory = CLASS_DIRECTORY): string | undefined {
  if (readEntry(path, classDirectory, 'nowayout') === '1')
    return `${path} cannot be disarmed, so a clean stop or a failed setup would reset this machine; load its driver with nowayout=0, or accept that with --watchdog ${path}`;
  return isSoftdog(path, classDirectory) ? SOFTDOG.risk : undefined;
}

type Facts = {
  readonly timeout: number | undefined;
  readonly identity: string;
  readonly hasMagicClose: boolean;
  readonly isNoWayOut: boolean;
  /** If the timeout is unknown, the reason why. */
  readonly trouble: string;
};

/** Reads the device's properties from sysfs, which is locale-independent, and falls back to wdctl on older kernels. */
function readFacts(path: string, classDirectory: string): Facts {
  const read = (name: string): string | undefined => readEntry(path, classDirectory, name);
  const told = runWdctl([path]);
  const words = told.ok ? told.value : '';
  return {
    timeout: wholeNumber(read('timeout')) ?? wholeNumber(/^Timeout:\s+(\d+)/m.exec(words)?.[1]),
    identity: read('identity') ?? /^Identity:\s+(.+?)(?: \[.*)?$/m.exec(words)?.[1] ?? 'unnamed',
    hasMagicClose: words.includes('MAGICCLOSE'),
    isNoWayOut: read('nowayout') === '1',
    trouble: told.ok ? 'neither the kernel nor wdctl reports a timeout' : told.fault,
  };
}

function wholeNumber(text: string | undefined): number | undefined {
  return text !== undefined && /^\d+$/.test(text) ? Number(text) : undefined;
}

/** Reads a sysfs attribute of the device. `/dev/watchdog` is an alias for `watchdog0`. */
function readEntry(path: string, classDirectory: string, name: string): string | undefined {
  const numbered = /watchdog\d+$/.exec(realpathSync(path))?.[0] ?? 'watchdog0';
  try {
    return readFileSync(join(classDirectory, numbered, name), 'utf8').trim();
  } catch {
    // Old drivers have no sysfs entry.
    return undefined;
  }
}

/** Runs wdctl in the C locale because its output is parsed. */
function runWdctl(args: readonly string[]): Result<string, string> {
  const env = { ...process.env, LC_ALL: 'C' };
  const done = spawnSync('wdctl', args, { encoding: 'utf8', timeout: 10_000, env });
  if (done.error !== undefined)
    return fail(`could not run wdctl (util-linux): ${done.error.message}`);
  return done.status === 0 ? ok(done.stdout) : fail(done.stderr.trim());
}
