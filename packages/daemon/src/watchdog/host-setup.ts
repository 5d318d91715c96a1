/** Chooses the watchdog of a running node, and writes the files with which later daemons arm it. */
import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fail, type Result } from '@holdfast/base';
import { replaceFile } from '@holdfast/base/replace-file';
import {
  readWatchdogSettings,
  SOFTDOG,
  watchdogFileText,
  type WatchdogSettings,
} from '@holdfast/watchdog';
import { notAWatchdog, watchdogInUse, watchdogRisk } from '@holdfast/watchdog-keeper';
import type { DaemonPaths } from '../config/paths.ts';
import { readWatchdogFile } from '../config/watchdog-file.ts';

type Paths = Pick<DaemonPaths, 'root' | 'guard'>;

export type WatchdogSetup = {
  readonly settings: WatchdogSettings;
  /** The contents of the settings file, or undefined if the host already has one. */
  readonly text: string | undefined;
  /** Whether the user has named the device. */
  readonly isChosen: boolean;
};

export const HAS_SHARED_DISK =
  'this node watches a shared disk, so its watchdog does not fire when it loses quorum; add a fencing level with fence-sbd instead';

/** Opens no device and changes nothing. Throws if the watchdog cannot be used. */
export function planWatchdogSetup(paths: Paths, wanted: string | undefined): WatchdogSetup {
  const existing = valueOf(readWatchdogFile(paths.guard));
  // A node with another root shares its machine with other nodes, and must not reset it.
  const chosen = paths.root === '/' ? (wanted ?? '/dev/watchdog') : 'stand-in';
  const text = watchdogFileText({ device: chosen, disks: [] });
  const settings = existing ?? valueOf(readNewSettings(text, chosen));
  if (settings.disks.length > 0) throw new Error(HAS_SHARED_DISK);
  requireSameDevice(paths, settings, wanted && chosen);
  const isChosen = (existing ?? wanted) !== undefined;
  if (settings.device.kind === 'device') requireUsable(settings.device.path, isChosen);
  return { settings, text: existing === undefined ? text : undefined, isChosen };
}

function requireUsable(path: string, isChosen: boolean): void {
  const trouble =
    notAWatchdog(path) ?? watchdogInUse(path) ?? (isChosen ? undefined : watchdogRisk(path));
  if (trouble !== undefined) throw new Error(trouble);
}

export function requireSameDevice(
  { guard }: Paths,
  { device }: WatchdogSettings,
  wanted: string | undefined,
): void {
  const used = device.kind === 'device' ? device.path : device.kind;
  const numbered = (path: string): string => (path === '/dev/watchdog' ? `${path}0` : path);
  if (wanted !== undefined && numbered(wanted) !== numbered(used))
    throw new Error(
      `${guard} selects ${used}, not ${wanted}; omit --watchdog, or edit that file and run crm cluster restart`,
    );
}

function readNewSettings(text: string, device: string): Result<WatchdogSettings, string> {
  return /^(\/[\w./:-]+|stand-in)$/.test(device)
    ? readWatchdogSettings(text, '--watchdog')
    : fail(`--watchdog ${device} is not the path of a device; specify one such as /dev/watchdog0`);
}

/** Call this only after the watchdog has been armed, because a daemon that cannot arm it does not start. */
export async function storeWatchdogSetup(
  paths: Paths,
  { text, isChosen }: WatchdogSetup,
  name: string,
): Promise<void> {
  if (name.includes(SOFTDOG.identity)) {
    // Some kernels reveal the identity only after the device has been opened.
    if (!isChosen) throw new Error(SOFTDOG.risk);
    await write(join(paths.root, SOFTDOG.file.path), SOFTDOG.file.content);
  }
  if (text !== undefined) await write(paths.guard, text);
}

async function write(path: string, text: string): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  await replaceFile(path, text, { mode: 0o644 });
}

function valueOf<Value>(result: Result<Value, string>): Value {
  if (!result.ok) throw new Error(result.fault);
  return result.value;
}
