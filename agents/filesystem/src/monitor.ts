/**
 * Checks that the filesystem is mounted and usable. Any access may hang, so the filesystem is accessed only from child
 * processes.
 */
import { basename } from 'node:path';
import {
  describeFailedCommand,
  failed,
  notRunning,
  OCF,
  type Outcome,
  resourceFileName,
  success,
  UnknownStateError,
  withWarnings,
} from '@holdfast/agent';
import { type Mount, visibleMount } from '@holdfast/base';
import { findBootMountConflict } from './boot-mounts.ts';
import { describeSurvivor, findLazyUsers } from './detach.ts';
import { describeHolders, findHolders } from './holders.ts';
import { describeMount, removeMountRecord, writeMountRecord } from './mount-record.ts';
import { readHostMounts, requireExit } from './mounts.ts';
import { findOwnMounts } from './own-mount.ts';
import { type FilesystemContext, type FilesystemSettings, isMeantReadOnly } from './settings.ts';
import { findSpaceWarnings } from './space.ts';
import { describeUsers } from './users.ts';

/** Since Linux 6.15, ext4 reports these mount options after an error but still reports `rw`. */
const FAILURE_OPTIONS = ['emergency_ro', 'shutdown'];

const WRITE_SCRIPT = 'rm -f "$1" && echo "$2" | dd of="$1" conv=excl,fsync status=none && cat "$1"';

const HOST_LIMIT = /(Cannot |: )fork|Cannot allocate memory|memory exhausted|Too many open files/;

/** Check level 10 also reads the directory, and 20 also writes a file. */
async function inspectFilesystem(
  context: FilesystemContext & { readonly checkLevel: number },
  settings: FilesystemSettings,
): Promise<Outcome> {
  const { directory } = settings;
  const mounts = await readHostMounts(context);
  const own = await findOwnMounts(context, settings, mounts);
  const mount = visibleMount(mounts, directory);
  if (own.length === 0) return monitorUnmounted(context, settings, mounts);
  const moved = own.find((each) => each.directory !== directory);
  if (moved !== undefined)
    return failed(`${moved.source} is mounted on ${moved.directory} instead of ${directory}`);
  if (mount === undefined || !own.includes(mount))
    return failed(
      `${directory} is hidden by a mount of ${mount?.source ?? 'another filesystem'} on ${mount?.directory ?? directory}`,
    );
  await writeMountRecord(context, await describeMount(context, settings, mount));
  const outcome = await checkMount(context, settings, mount);
  if (outcome.code !== OCF.ok) return outcome;
  const space = mount.options.includes('ro')
    ? []
    : await findSpaceWarnings(context, directory).catch(() => []);
  return withWarnings(outcome, space);
}

/** Runs a recurring monitor or a probe, and records the level of a failed deep check for the next start. */
export async function monitorFilesystem(
  context: FilesystemContext & { readonly checkLevel: number },
  settings: FilesystemSettings,
): Promise<Outcome> {
  const outcome = await inspectFilesystem(context, settings);
  if (outcome.code === OCF.error && context.checkLevel >= 10)
    await context.files
      .write(failedLevelFile(context), `${context.checkLevel}\n`)
      .catch(() => undefined);
  return outcome;
}

/** Repeats a deep check that has failed. Only one start does so, because that monitor may have been removed since. */
export async function checkStartedFilesystem(
  context: FilesystemContext,
  settings: FilesystemSettings,
): Promise<Outcome> {
  const level = await context.files.read(failedLevelFile(context));
  if (level !== undefined) await context.files.remove(failedLevelFile(context));
  return inspectFilesystem({ ...context, checkLevel: Number(level ?? 0) }, settings);
}

function failedLevelFile({ stateFolder, resource }: FilesystemContext): string {
  return `${stateFolder}/filesystem-${resourceFileName(resource, 'filesystem-.failed.new')}.failed`;
}

async function monitorUnmounted(
  context: FilesystemContext,
  settings: FilesystemSettings,
  mounts: readonly Mount[],
): Promise<Outcome> {
  const conflict = await findBootMountConflict(context, settings, mounts);
  if (conflict !== undefined) return failed(conflict, OCF.notConfigured);
  const holder =
    describeHolders(await findHolders(context, settings)) ?? (await describeSurvivor(context));
  if (holder !== undefined) return failed(`${settings.directory} is not mounted, but ${holder}`);
  const users = await findLazyUsers(context);
  if (users.length > 0)
    return failed(
      `${settings.directory} was unmounted lazily, and is still used by ${describeUsers(users)}`,
    );
  await removeMountRecord(context);
  return notRunning();
}

async function checkMount(
  context: FilesystemContext & { readonly checkLevel: number },
  settings: FilesystemSettings,
  mount: Mount,
): Promise<Outcome> {
  const { directory } = settings;
  const isWritable = !isMeantReadOnly(settings, mount.type);
  const flag = mount.options.find((option) => FAILURE_OPTIONS.includes(option));
  if (flag !== undefined)
    return failed(
      `${directory} has stopped accepting writes after an error (${flag}); see the kernel log`,
    );
  if (isWritable && mount.options.includes('ro'))
    return failed(`${directory} has become read-only; see the kernel log`);
  const readError = await findReadError(context, mount);
  if (readError !== undefined) return failed(`${directory} cannot be read: ${readError}`);
  // On Linux 6.12 to 6.14, the error count is the only sign that ext4 may have stopped writing.
  const errorCount = countErrors(context, mount);
  const outcome =
    isWritable && (context.checkLevel >= 20 || errorCount > 0)
      ? await testWrite(context, directory)
      : success;
  if (errorCount === 0 || outcome.code !== OCF.ok) return outcome;
  const message = `the filesystem on ${directory} has recorded ${errorCount} error(s); stop the resource and run fsck on ${mount.source}`;
  return withWarnings(outcome, [{ code: 'filesystem-errors', message }]);
}

/** XFS keeps `rw` after a shutdown, but fails every access. */
async function findReadError(
  context: FilesystemContext & { readonly checkLevel: number },
  { directory, type }: Mount,
): Promise<string | undefined> {
  if (context.checkLevel < 10 && type !== 'xfs') return undefined;
  const result = requireExit(
    await context.run([context.checkLevel < 10 ? 'stat' : 'ls', directory]),
  );
  return result.code === 0 ? undefined : describeFailedCommand(result);
}

function countErrors({ system }: FilesystemContext, { type, deviceNumber }: Mount): number {
  const device = type.startsWith('ext')
    ? system?.readLink(`/sys/dev/block/${deviceNumber}`)
    : undefined;
  return device === undefined
    ? 0
    : Number(system?.read(`/sys/fs/ext4/${basename(device)}/errors_count`) ?? 0);
}

async function testWrite(context: FilesystemContext, directory: string): Promise<Outcome> {
  const path = `${directory}/.holdfast-${resourceFileName(context.resource).replaceAll(/[^\w-]/g, '-')}`;
  const text = String(context.now());
  const result = requireExit(
    await context.run(['sh', '-c', WRITE_SCRIPT, 'sh', path, text], {
      env: { LC_ALL: 'C' },
    }),
  );
  if (result.code === 0)
    return result.stdout.trim() === text
      ? success
      : failed(`${path} does not contain the data that was written to it`);
  // A failover would not help, because the filesystem would be just as full on another node.
  if (/No space left|quota exceeded/.test(result.stderr))
    return withWarnings(success, [{ code: 'filesystem-full', message: `${directory} is full` }]);
  if (HOST_LIMIT.test(result.stderr))
    throw new UnknownStateError(
      `cannot test a write to ${directory}: ${describeFailedCommand(result)}`,
    );
  return failed(`${directory} cannot be written: ${describeFailedCommand(result)}`);
}
