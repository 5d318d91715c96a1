/** Records the resource's mount, because its device can lose its name while it is mounted. */
import { resourceFileName } from '@holdfast/agent';
import { blockAttribute, loopBackingFile } from './devices.ts';
import type { Mount } from './mounts.ts';
import {
  type FilesystemContext,
  type FilesystemSettings,
  hasDisk,
  isBindMount,
  isRemoteType,
} from './settings.ts';

export type MountRecord = Pick<Mount, 'directory' | 'source' | 'deviceNumber' | 'root'> & {
  readonly hasDisk: boolean;
  /** Loop device numbers are reused, so the source alone does not identify an image. */
  readonly backingFile: string | undefined;
  /**
   * Identifies an image that was renamed. Linux 5.15 and later increment this number whenever a loop device is set up.
   */
  readonly diskSequence: string | undefined;
  /** Identifies the source of a bind mount that was renamed. */
  readonly rootInode: string | undefined;
};

export async function describeMount(
  context: FilesystemContext,
  settings: FilesystemSettings,
  mount: Mount,
): Promise<MountRecord> {
  const { directory, source, deviceNumber, root } = mount;
  const backingFile = loopBackingFile(context.system, source);
  return {
    directory,
    source,
    deviceNumber,
    root,
    hasDisk: hasDisk(settings),
    backingFile,
    diskSequence:
      backingFile === undefined ? undefined : blockAttribute(context.system, source, 'diskseq'),
    rootInode: isBindMount(settings) ? await readRootInode(context, mount) : undefined,
  };
}

/** `mount` must be visible. A network filesystem is not accessed, because its server may be down. */
export async function readRootInode(
  { run }: FilesystemContext,
  { directory, type }: Mount,
): Promise<string | undefined> {
  if (isRemoteType(type) || type.startsWith('fuse')) return undefined;
  return (await run(['stat', '-c', '%i', directory])).stdout.trim() || undefined;
}

/** The mount can be found without the record, so a full state directory does not fail the operation. */
export async function writeMountRecord(
  context: FilesystemContext,
  record: MountRecord,
): Promise<void> {
  const text = `${JSON.stringify(record)}\n`;
  try {
    if ((await context.files.read(stateFile(context, 'mount'))) === text) return;
    await context.files.write(stateFile(context, 'mount'), text);
    await context.files.write(stateFile(context, 'source'), `${record.source}\n`);
  } catch {
    context.log('warning', `cannot write ${stateFile(context, 'mount')}`);
  }
}

export function readMountRecord(context: FilesystemContext): Promise<MountRecord | undefined> {
  return readRecordFile(context, stateFile(context, 'mount'));
}

/** Release 0.2.0 reads and writes only this file. */
export async function readRecordedSource(context: FilesystemContext): Promise<string | undefined> {
  return (await context.files.read(stateFile(context, 'source')))?.trim();
}

export async function readOtherMountRecords(
  context: FilesystemContext,
): Promise<readonly MountRecord[]> {
  const paths = (context.system?.list(context.stateFolder) ?? [])
    .filter((name) => /^filesystem-.*\.mount$/.test(name))
    .map((name) => `${context.stateFolder}/${name}`)
    .filter((path) => path !== stateFile(context, 'mount'));
  const records = await Promise.all(paths.map((path) => readRecordFile(context, path)));
  return records.filter((record) => record !== undefined);
}

export async function removeMountRecord(context: FilesystemContext): Promise<void> {
  await context.files.remove(stateFile(context, 'mount'));
  await context.files.remove(stateFile(context, 'source'));
}

/** Whether the recorded source still refers to the same device or image. */
export function isSourceCurrent({ system }: FilesystemContext, record: MountRecord): boolean {
  const { source, backingFile, diskSequence } = record;
  const current = loopBackingFile(system, source);
  if (current === backingFile) return true;
  return (
    current !== undefined &&
    diskSequence !== undefined &&
    diskSequence === blockAttribute(system, source, 'diskseq')
  );
}

async function readRecordFile(
  { files }: FilesystemContext,
  path: string,
): Promise<MountRecord | undefined> {
  try {
    const record = JSON.parse((await files.read(path)) ?? '') as MountRecord;
    return typeof record.source === 'string' && typeof record.root === 'string'
      ? record
      : undefined;
  } catch {
    return undefined;
  }
}

function stateFile({ stateFolder, resource }: FilesystemContext, kind: 'mount' | 'source'): string {
  return `${stateFolder}/filesystem-${resourceFileName(resource, 'filesystem-.source.new')}.${kind}`;
}
