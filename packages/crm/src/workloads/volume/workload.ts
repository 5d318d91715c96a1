/** A replicated volume and its mount point. */
import type { WorkloadKind } from '../common/workload.ts';
import { isAgent } from '../common/preparation.ts';
import { findVolumeHolders } from './definition.ts';
import { prepareVolume } from './prepare.ts';
import { rebuildVolume } from './rebuild.ts';
import { volumeRemoval } from './remove.ts';

export const VOLUME: WorkloadKind = {
  owns: isAgent('ocf:holdfast:volume'),
  inspect: findVolumeHolders,
  plan: prepareVolume,
  rebuild: rebuildVolume,
  remove: volumeRemoval,
};
