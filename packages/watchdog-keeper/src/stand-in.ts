/**
 * A stand-in for a watchdog, for tests and demonstrations: a process that takes the place of the machine's
 * timer, and the daemon's process group that of the machine. It protects no data, and says so.
 */
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { fail, ok, type Result } from '@holdfast/base';
import { installedProgram } from '@holdfast/base/installation';
import type { WatchdogDevice } from './device.ts';

export type WatchdogStandInOptions = {
  /** The leader of the process group that stands for the machine. */
  readonly group: number;
  /** When it began: another process with its number is let live. */
  readonly startedAt: string;
  readonly timeoutMs: number;
  /** Removed when it fires, as a reset would empty /run. */
  readonly marker: string;
  /** Gets a line when it fires. */
  readonly log: string;
};

/** What is written to it, beside anything that feeds it. */
export const STAND_IN_DISARM = 'V';
export const STAND_IN_FIRE = 'X';

export function openWatchdogStandIn(
  options: Omit<WatchdogStandInOptions, 'startedAt'>,
): Result<WatchdogDevice, string> {
  const daemon = readKeeperProcessGroup(options.group);
  if (daemon?.group !== options.group)
    return fail(
      "the stand-in watchdog kills the daemon's process group, but this daemon is not a process group leader: start it with setsid",
    );
  const main = fileURLToPath(installedProgram('watchdog-stand-in'));
  const given: WatchdogStandInOptions = { ...options, startedAt: daemon.startedAt };
  const child = spawn(process.execPath, [main, JSON.stringify(given)], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  // One that is gone can neither be fed nor called off; there is nobody else to tell.
  child.stdin.on('error', () => undefined);
  child.unref();
  return ok({
    name: 'a stand-in',
    isStandIn: true,
    warnings: [],
    feed: () => {
      child.stdin.write('\0');
    },
    disarm: (onDone) => {
      child.stdin.end(STAND_IN_DISARM, onDone);
    },
    endMachine: () => {
      child.stdin.write(STAND_IN_FIRE);
    },
  });
}

/** The group and the start of a process, from the kernel; undefined: there is none. */
export function readKeeperProcessGroup(
  pid: number,
): { readonly group: number; readonly startedAt: string } | undefined {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
    return { group: Number(fields[2]), startedAt: fields[19] ?? '' };
  } catch {
    return undefined;
  }
}
