/** A libvirt guest. */
import type { WorkloadKind } from '../common/workload.ts';
import { isAgent } from '../common/preparation.ts';
import { VM_AGENT } from './definition.ts';
import { prepareGuest, rebuildGuest } from './prepare.ts';
import { guestRemoval } from './remove.ts';

export const GUEST: WorkloadKind = {
  owns: isAgent(VM_AGENT),
  plan: prepareGuest,
  rebuild: rebuildGuest,
  remove: guestRemoval,
};
