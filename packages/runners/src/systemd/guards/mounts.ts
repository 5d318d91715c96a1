/**
 * Guards the mount point of a filesystem resource. The agent runs `mount` itself, so the units that /etc/fstab or a
 * unit file defines for the directory are never placed on any node.
 */
import { realpath } from 'node:fs/promises';
import { resolve } from 'node:path';
import { isBelow, readMounts } from '@holdfast/base';
import { readTextIfPresent } from '../../metadata/files.ts';
import { isDoneWithin } from '../../time-limit.ts';
import type { SystemdUnitCommands } from '../unit-commands.ts';
import { isUnitActive, isUnitDown, type UnitProperties } from '../unit-properties.ts';
import type { ConfiguredMount, GuardClaim } from './guards.ts';

/** Without these, the host could not start the daemon that would remove the guard. */
const NEEDED_AT_BOOT = ['/etc', '/usr/lib', '/var/lib/holdfast', '/var/log/holdfast'];
const RESOLVE_MS = 1000;

/** Each directory is resolved only once, because a filesystem that hangs would use up the thread pool. */
const resolved = new Map<string, Promise<string>>();

/** Returns undefined if systemd does not respond. */
export async function mountClaims(
  work: SystemdUnitCommands,
  mounts: readonly ConfiguredMount[],
): Promise<readonly GuardClaim[] | undefined> {
  for (const known of resolved.keys())
    if (!mounts.some(({ directory }) => directory === known)) resolved.delete(known);
  const claims: GuardClaim[] = [];
  for (const { resource, guard, device, directory } of mounts) {
    const path = await resolveDirectory(directory);
    if (guard === 'none' || NEEDED_AT_BOOT.some((each) => isBelow(path, each))) continue;
    // systemctl converts a path to the name of its mount unit.
    const unit = await work.look(path);
    const parts = unit && (await automountsOf(work, unit));
    if (unit === undefined || parts === undefined) return undefined;
    const isDoubtful = await hasOtherMount(path, device);
    if (unit.Id.endsWith('.mount') && !unit.Id.includes('/'))
      claims.push({ resource, guard, unit, parts, isPlaced: false, isDoubtful });
  }
  return claims;
}

/** Returns the automount unit of a mount unit, if the host has one, or undefined if systemd does not respond. */
export async function automountsOf(
  work: SystemdUnitCommands,
  { Id, TriggeredBy }: UnitProperties,
): Promise<readonly UnitProperties[] | undefined> {
  const hasOne = Id.endsWith('.mount') && TriggeredBy.includes('.automount');
  return hasOne ? work.read([Id.replace(/mount$/, 'automount')]) : [];
}

/** An access to the directory would otherwise wait for a mount that systemd skips. */
export async function stopIdleAutomounts(
  work: SystemdUnitCommands,
  claims: readonly GuardClaim[],
): Promise<void> {
  for (const { guard, isPlaced, unit, parts } of claims) {
    if (guard !== 'enforced' || isPlaced !== false || !isUnitDown(unit)) continue;
    for (const part of parts.filter(isUnitActive))
      if (part.Id.endsWith('.automount') && claims.every((each) => each.unit.Id !== part.Id))
        await work.run('stop', '--no-block', '--', part.Id);
  }
}

async function resolveDirectory(directory: string): Promise<string> {
  const written = resolve('/', directory);
  const real = resolved.get(directory) ?? realpath(written).catch(() => written);
  resolved.set(directory, real);
  return (await isDoneWithin(real, RESOLVE_MS)) ? real : written;
}

/** If another device is mounted there, the unit may be the host's own, and a mistyped directory must not disable it. */
async function hasOtherMount(directory: string, device: string): Promise<boolean> {
  const own = await devicePath(device);
  for (const mount of readMounts((await readTextIfPresent('/proc/self/mountinfo')) ?? ''))
    if (mount.directory === directory && mount.type !== 'autofs')
      if ((await devicePath(mount.source)) !== own) return true;
  return false;
}

async function devicePath(device: string): Promise<string> {
  const [, tag, value = ''] =
    /^(-[LU]|--(?:label|uuid)|(?:PART)?(?:LABEL|UUID))[= ]*"?([^"]+)"?$/.exec(device) ?? [];
  const kind = tag === '-L' ? 'label' : tag === '-U' ? 'uuid' : tag?.replace('--', '');
  const path = kind === undefined ? device : `/dev/disk/by-${kind.toLowerCase()}/${value}`;
  return path.startsWith('/dev/') ? realpath(path).catch(() => path) : path.replace(/\/$/, '');
}
