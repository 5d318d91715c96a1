/** A Compose project. */
import type { WorkloadKind } from '../common/workload.ts';
import { isAgent } from '../common/preparation.ts';
import { COMPOSE_AGENT } from './host.ts';
import { prepareCompose, rebuildCompose } from './prepare.ts';
import { composeRemoval } from './remove.ts';

export const COMPOSE: WorkloadKind = {
  owns: isAgent(COMPOSE_AGENT),
  plan: prepareCompose,
  rebuild: rebuildCompose,
  remove: ({ nodes }, primitive) => composeRemoval(nodes, primitive),
};
