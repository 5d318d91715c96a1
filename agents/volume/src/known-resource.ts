/**
 * Caches a resource's configuration from the last successful read of drbd.conf. A single typo in any DRBD
 * configuration file makes all of them unreadable, and a disk that is in use must not be mistaken for one that this
 * node does not have.
 */
import { errorMessage } from '@holdfast/agent';
import type { DrbdResource } from '@holdfast/drbd';
import type { VolumeContext } from './parameters.ts';

function knownResourcePath({ stateFolder, parameters }: VolumeContext): string {
  return `${stateFolder}/volume-${parameters.drbd_resource}.json`;
}

export async function keepKnownResource(
  context: VolumeContext,
  resource: DrbdResource,
): Promise<void> {
  const path = knownResourcePath(context);
  const text = `${JSON.stringify(resource)}\n`;
  try {
    if ((await context.files.read(path)) !== text) await context.files.write(path, text);
  } catch (cause) {
    context.log('warning', `could not write ${path}: ${errorMessage(cause)}`);
  }
}

export async function readKnownResource(context: VolumeContext): Promise<DrbdResource | undefined> {
  try {
    const text = await context.files.read(knownResourcePath(context));
    const known = JSON.parse(text ?? '') as Partial<DrbdResource>;
    const isValid =
      known.name === context.parameters.drbd_resource &&
      Array.isArray(known.hosts) &&
      Array.isArray(known.volumes);
    return isValid ? (known as DrbdResource) : undefined;
  } catch {
    // The file is only a cache. Without it, the kernel is queried by resource name.
    return undefined;
  }
}
