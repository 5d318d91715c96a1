/** Checks that a filesystem could be mounted. A block device is never opened, because that can promote a DRBD device. */
import { release } from 'node:os';
import type { Need } from '@holdfast/agent';
import { isRemoteType } from '@holdfast/base';
import { fileReader, readBytes } from './contents.ts';
import { checkDirectory } from './files.ts';
import type { Inspection } from './inspection.ts';
import { locateProgram } from './programs.ts';
import { storageProvider } from './provided.ts';
import { readKernelFile } from './sockets.ts';

type MountNeed = Extract<Need, { kind: 'mount' }>;

const NEEDS_HELPER = /^(nfs4?|glusterfs|ocfs2)$/;

const readModuleTypes = fileReader(async (source, { stats }) =>
  (
    (await readBytes(source, 0, stats.size)).toString('latin1').match(/(?<=^alias fs-)\S+/gm) ?? []
  ).join(' '),
);

export async function checkMount(inspection: Inspection, need: MountNeed): Promise<void> {
  if (inspection.request.isActive) return;
  const { device, directory, type = 'auto', options = '' } = need;
  const isBind = /\br?bind\b/.test(options);
  const isFile = await checkSource(inspection, device, isRemoteType(type));
  if (!isBind) await checkType(inspection, type);
  await checkMountPoint(inspection, directory, isBind && isFile);
}

async function checkMountPoint(
  inspection: Inspection,
  directory: string,
  mayBeFile: boolean,
): Promise<void> {
  const point = await inspection.paths.look(directory);
  const other = inspection.mounts.findLast(
    (each) => each.directory === point.path && each.type !== 'autofs',
  );
  if (other !== undefined && point.kind !== 'unknown')
    inspection.problem('already-mounted', `${other.source} is already mounted on ${directory}`);
  else if (point.kind === 'missing')
    await checkDirectory(inspection, directory, undefined, 'create');
  else if (point.kind === 'found' && !point.stats.isDirectory() && !mayBeFile)
    inspection.problem('directory-missing', `mount point ${directory} is not a directory`);
}

/** Returns false if the source is known to be a directory. */
async function checkSource(
  inspection: Inspection,
  device: string,
  isRemote: boolean,
): Promise<boolean> {
  if (isRemote || /^\/\/|^[^/]+:\//.test(device)) {
    inspection.unknown.add(`${device} is on another host`);
    return false;
  }
  const [, tag, value = ''] = /^([A-Z]+)="?([^"]*)/.exec(device) ?? [];
  const path = tag === undefined ? device : `/dev/disk/by-${tag.toLowerCase()}/${value}`;
  if (!path.startsWith('/')) return false;
  const state = await inspection.paths.look(path);
  if (state.kind !== 'missing')
    return (await inspection.find('file', path))?.stats.isDirectory() !== true;
  await reportMissingSource(inspection, device, state.path.startsWith('/dev/'));
  return true;
}

async function reportMissingSource(
  inspection: Inspection,
  device: string,
  isDevice: boolean,
): Promise<void> {
  const provider = isDevice ? storageProvider(inspection.request, device) : undefined;
  if (provider !== undefined) {
    inspection.unknown.add(`${device} may be provided by ${provider}`);
    return;
  }
  // Without udev, a tag has no link.
  const found = device.startsWith('/') ? undefined : await inspection.host.run(['findfs', device]);
  if (found?.failure !== undefined)
    inspection.cannotTell(`cannot search for ${device}: ${found.failure}`);
  else if (found?.code !== 0)
    inspection.problem('device-missing', `mount source ${device} does not exist`);
}

async function checkType(inspection: Inspection, type: string): Promise<void> {
  if (/^(auto|none|)$|^fuse|,/.test(type)) return;
  const isLoaded = (await readKernelFile('/proc/filesystems')).includes(`\t${type}\n`);
  if (isLoaded && !NEEDS_HELPER.test(type)) return;
  if ((await locateProgram(inspection, `mount.${type}`, inspection.asAgent)) !== undefined) return;
  const modules = await readModuleTypes(
    await inspection.paths.look(`/lib/modules/${release()}/modules.alias`),
  );
  if (NEEDS_HELPER.test(type))
    inspection.problem('program-missing', `program mount.${type} is not installed`);
  else if (modules?.split(' ').includes(type) !== true)
    inspection.problem(
      'type-unsupported',
      `the running kernel has no module for the filesystem type ${type}`,
    );
}
