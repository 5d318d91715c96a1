/** Prepares the relocated storage, and verifies that the containers really use it. */
import { readMounts, shellLine, visibleMount } from '@holdfast/base';
import { linkCommand, type RelocatedStorage } from '@holdfast/compose';
import type { Container } from './containers.ts';
import { type Operation, runCommand, runEngine } from './operation.ts';
import { containerProcesses } from './processes.ts';

/** Like the other checks in this file, returns the reason for a failure, or undefined. */
export async function prepareDirectories(
  operation: Operation,
  storage: readonly RelocatedStorage[],
): Promise<string | undefined> {
  const unmounted = await checkMounted(operation);
  if (unmounted !== undefined) return unmounted;
  for (const each of storage) {
    const { key, directory } = each;
    if ((await operation.system.stat(directory)) !== undefined) continue;
    const original = await findOriginalData(operation, each);
    if (original !== undefined)
      return `${key} has data in ${original} that is not on the replicated volume; copy it to ${directory}, or create that directory to start without it`;
    const created = await runCommand(operation, ['mkdir', '-p', '-m', '755', '--', directory]);
    if (!created.ok) return created.fault;
  }
  await linkOldPaths(operation, storage);
  // The engine cannot create a mount point inside a read-only mount.
  const nested = storage
    .filter(({ isNested }) => isNested === true)
    .flatMap(({ source }) => source ?? []);
  if (nested.length === 0) return undefined;
  const made = await runCommand(operation, ['mkdir', '-p', '-m', '755', '--', ...nested]);
  return made.ok ? undefined : made.fault;
}

/** Programs on the host may still use the old paths. The project runs without the links, so a failure is only logged. */
async function linkOldPaths(
  operation: Operation,
  storage: readonly RelocatedStorage[],
): Promise<void> {
  for (const { kind, key, source = key, directory, isNested } of storage) {
    if (kind !== 'bind' || isNested === true) continue;
    const linked = await runCommand(operation, ['sh', '-c', linkCommand(source, directory)]);
    if (!linked.ok)
      operation.context.log('warning', `cannot link ${source} to ${directory}: ${linked.fault}`);
  }
}

export async function checkVolumeDevices(
  operation: Operation,
  storage: readonly RelocatedStorage[],
): Promise<string | undefined> {
  for (const { volume, directory } of storage.filter(({ kind }) => kind !== 'bind')) {
    const device = await runEngine(
      operation,
      'volume',
      'inspect',
      '--format',
      '{{.Options.device}}',
      volume,
    );
    if (!device.ok) return device.fault;
    if (device.value === `${directory}\n`) continue;
    const remove = shellLine(operation.settings.engine, 'volume', 'rm', volume);
    return `volume ${volume} is not bound to ${directory}; save its contents, then run ${remove}`;
  }
  return undefined;
}

/** An engine that missed an unmount considers the volume still bound, and gives the container the directory beneath. */
export function checkContainerMounts(
  { system, settings }: Operation,
  storage: readonly RelocatedStorage[],
  containers: readonly Container[],
): string | undefined {
  const processes = containerProcesses(system);
  for (const { id, name } of containers) {
    const [main] = processes.get(id) ?? [];
    if (main === undefined) continue;
    const mounts = readMounts(system.read(`/proc/${main}/mountinfo`) ?? '');
    const unbound = storage.find(({ volume }) =>
      mounts.some(({ root }) => root.includes(`/${volume}/_data`)),
    );
    if (unbound !== undefined)
      return `${settings.engine} gave container ${name} a local directory instead of ${unbound.directory}; reboot this node`;
  }
  return undefined;
}

export async function checkMounted(operation: Operation): Promise<string | undefined> {
  const { volumeDirectory } = operation.settings;
  if (volumeDirectory === undefined) return undefined;
  const real = await runCommand(operation, ['realpath', '-m', '--', volumeDirectory]);
  if (!real.ok) return real.fault;
  const mounts = readMounts(operation.system.read('/proc/self/mountinfo') ?? '');
  if (visibleMount(mounts, real.value.slice(0, -1)) !== visibleMount(mounts, '/')) return undefined;
  return `volume_directory=${volumeDirectory} is on the root filesystem; order and colocate this resource with the filesystem that holds its data`;
}

async function findOriginalData(
  operation: Operation,
  { kind, source }: RelocatedStorage,
): Promise<string | undefined> {
  const path =
    kind === 'named' && source !== undefined ? await findVolume(operation, source) : source;
  if (path === undefined) return undefined;
  const first = await runCommand(operation, [
    'find',
    '-H',
    path,
    '-mindepth',
    '1',
    '-print',
    '-quit',
  ]);
  return first.ok && first.value !== '' ? path : undefined;
}

async function findVolume(operation: Operation, name: string): Promise<string | undefined> {
  const path = await runEngine(operation, 'volume', 'inspect', '--format', '{{.Mountpoint}}', name);
  return path.ok ? path.value.trim() : undefined;
}
