/** Records the resource's mount, because its device can lose its name while it is mounted. */
import { loopBackingFile } from './devices.ts';
import type { Mount } from './mounts.ts';
import { type FilesystemContext, type FilesystemSettings, hasDisk } from './settings.ts';

export type MountRecord = Pick<Mount, 'directory' | 'source' | 'deviceNumber' | 'root'> & {
  readonly hasDisk: boolean;
  /** Loop device numbers are reused, so the source alone does not identify an image. */
  readonly backingFile: string | undefined;
};

export function describeMount(
  { system }: FilesystemContext,
  settings: FilesystemSettings,
  mount: Mount,
): MountRecord {
  const { directory, source, deviceNumber, root } = mount;
  return {
    directory,
    source,
    deviceNumber,
    root,
    hasDisk: hasDisk(settings),
    backingFile: loopBackingFile(system, source),
  };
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
  return loopBackingFile(system, record.source) === record.backingFile;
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
  return `${stateFolder}/filesystem-${resource}.${kind}`;
}
