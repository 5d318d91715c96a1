/**
 * Caches a resource's configuration from the last successful read of drbd.conf. A single typo in any DRBD
 * configuration file makes all of them unreadable, and a disk that is in use must not be mistaken for one that this
 * node does not have.
 */
import { type Identity, identityFile } from '@holdfast/agent';
import type { DrbdResource } from '@holdfast/drbd';
import type { VolumeContext } from './parameters.ts';

function knownResource(context: VolumeContext): Identity<DrbdResource> {
  return identityFile(
    context,
    `${context.stateFolder}/volume-${context.parameters.drbd_resource}.json`,
  );
}

export function keepKnownResource(context: VolumeContext, resource: DrbdResource): Promise<void> {
  return knownResource(context).remember(resource);
}

/** The file is only a cache. Without it, the kernel is queried by resource name. */
export async function readKnownResource(context: VolumeContext): Promise<DrbdResource | undefined> {
  const known = await knownResource(context).recall();
  const isValid =
    known?.name === context.parameters.drbd_resource &&
    Array.isArray(known.hosts) &&
    Array.isArray(known.volumes);
  return isValid ? (known as DrbdResource) : undefined;
}
