/** A replicated volume and its mount point. */
import { isAgent } from '../common/preparation.ts';
import { findVolumeHolders } from './definition.ts';
import { prepareVolume } from './prepare.ts';
import { rebuildVolume } from './rebuild.ts';
import { volumeRemoval } from './remove.ts';
import { planVolumeMove, planVolumeUpdate } from './secure/update.ts';
import { VERIFY_DISK, type VerifyDiskStep } from './disk.ts';
import { SYNCHRONIZE, type SynchronizeStep, volumeProgress } from './synchronize.ts';
import type { WorkloadPart } from '../common/workload.ts';

declare module '../common/plan.ts' {
  interface Steps {
    readonly 'verify-disk': VerifyDiskStep;
    readonly synchronize: SynchronizeStep;
  }
  interface Replicas {
    readonly drbd: { readonly kind: 'drbd'; readonly resource: string };
  }
}

export const VOLUME: WorkloadPart = {
  owns: isAgent('ocf:holdfast:volume'),
  steps: { 'verify-disk': VERIFY_DISK, synchronize: SYNCHRONIZE },
  storage: {
    findHolders: findVolumeHolders,
    diskNameOf: ({ parameters }) => parameters['drbd_resource'],
    copyProgress: (nodes, replica) =>
      replica.kind === 'drbd' ? volumeProgress(nodes, replica.resource) : undefined,
    planMove: (target, { volume }) =>
      volume === undefined ? undefined : planVolumeMove(target, volume),
    updateOf: ({ volume: name }) =>
      name === undefined ? undefined : { name, plan: (place) => planVolumeUpdate(place, name) },
  },
  prepare: prepareVolume,
  rebuild: rebuildVolume,
  remove: volumeRemoval,
};
