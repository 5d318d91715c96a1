/**
 * A stand-in watchdog for tests and demonstrations. A process replaces the hardware timer, and the daemon's process
 * group represents the machine. The stand-in does not protect any data and is reported as providing no protection.
 */
import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { fail, ok, type Result } from '@holdfast/base';
import { installedProgram } from '@holdfast/base/installation';
import { readProcessStat } from '@holdfast/base/processes';
import type { WatchdogDevice } from './device.ts';

export type WatchdogStandInOptions = {
  /** PID of the leader of the process group that represents the machine. */
  readonly group: number;
  /** Start time of the leader, so that another process that reuses its PID is not killed. */
  readonly startedAt: string;
  readonly timeoutMs: number;
  /** Marker file that is removed when the watchdog fires, just as a reset would clear /run. */
  readonly marker: string;
  /** Log file that receives an entry when the watchdog fires. */
  readonly log: string;
};

/** Control characters for the stand-in. Any other input feeds it. */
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
  // Ignore write errors. A stand-in that has exited cannot be fed or disarmed, and there is nowhere to report that.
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

/** Returns the process group and start time of a process, or undefined if the process does not exist. */
export function readKeeperProcessGroup(
  pid: number,
): { readonly group: number; readonly startedAt: string } | undefined {
  const stat = readProcessStat(pid);
  return stat && { group: stat.group, startedAt: stat.startTime };
}
