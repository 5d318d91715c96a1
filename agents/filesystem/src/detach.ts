/**
 * Removes mounts that new processes enter faster than they can be killed.
 *
 * A lazy unmount keeps further processes out, but those inside can still write, so it proves nothing by itself. They
 * are found by mount ID and killed. The agent keeps each mount open until then; otherwise, the kernel could give its ID
 * to an unrelated mount.
 */
import { type FileHandle, open } from 'node:fs/promises';
import { type HostSystem, processIdentity } from '@holdfast/agent';
import type { Holders } from './holders.ts';
import { type Mount, readHostMounts } from './mounts.ts';
import { unmountInNamespace } from './namespace-unmount.ts';
import type { FilesystemContext, FilesystemSettings } from './settings.ts';
import { describeUsers, findFilesystemUsers, O_PATH } from './users.ts';

const SURVIVOR = 'filesystem.user';
const POLL_MS = 20;
/** A single scan misses the child of a process that forks and exits during the scan. */
const EMPTY_SCANS = 3;

/** Rejects if a process still uses a detached mount at the time `until`. */
export async function detachMounts(
  context: FilesystemContext,
  settings: FilesystemSettings,
  { namespaces }: Holders,
  until: number,
): Promise<void> {
  if (context.system === undefined) return;
  const handles = new Map<Mount, FileHandle>();
  const beforeDetach = async (mount: Mount, path: string): Promise<void> => {
    // The mount may have disappeared with its namespace.
    const handle = await open(path, O_PATH).catch(() => undefined);
    if (handle !== undefined) handles.set(mount, handle);
  };
  context.log('warning', `new processes keep entering ${settings.directory}; detaching it`);
  try {
    // The host's mount comes last, because its removal can propagate to the others before they are opened.
    for (const namespace of namespaces.toReversed())
      await unmountInNamespace(context, settings, namespace, { isForced: true, beforeDetach });
    await killUsers(context, context.system, [...handles.keys()], until);
  } finally {
    for (const handle of handles.values()) await handle.close();
  }
}

/** Describes a process that has outlived the detaching of its mount, which the mount table no longer shows. */
export async function describeSurvivor(context: FilesystemContext): Promise<string | undefined> {
  const survivor = await processIdentity(context, SURVIVOR).recall();
  return survivor && `process ${survivor.pid} still uses the detached filesystem`;
}

async function killUsers(
  context: FilesystemContext,
  system: HostSystem,
  mounts: readonly Mount[],
  until: number,
): Promise<void> {
  const survivor = processIdentity(context, SURVIVOR);
  const listed = new Set((await readHostMounts(context)).map(({ id }) => id));
  for (let emptyScans = 0; emptyScans < EMPTY_SCANS;) {
    const isLate = context.monotonicNow() >= until;
    const found = await findFilesystemUsers(system, {
      mounts,
      detached: { deviceNumber: '', listed },
    });
    const users = found.filter(({ pid }) => pid !== system.pid);
    const [first] = users;
    emptyScans = first === undefined ? emptyScans + 1 : 0;
    if (first === undefined) continue;
    await survivor.remember(first.pid);
    for (const { pid } of users.filter(({ isProtected }) => !isProtected))
      await context.processes.signal(pid, 'SIGKILL').catch(() => false);
    if (isLate)
      throw new Error(`the filesystem was detached, but is still used by ${describeUsers(users)}`);
    await context.sleep(POLL_MS);
  }
  await survivor.forget();
}
