/** Computes how many operations each member may run concurrently (C2.5). */
import type { NodeName } from '@holdfast/base';
import { clusterOption } from '@holdfast/cib';
import { type ControllerState, nodeNameOf } from '../state.ts';

const JOBS_PER_CORE = 2;

/**
 * Returns each member's limit. A member that does not report its core count has no limit unless `node-action-limit` is
 * set.
 */
export function dcJobLimits(state: ControllerState): ReadonlyMap<NodeName, number> {
  const limits = new Map<NodeName, number>();
  if (state.view.kind !== 'agreed') return limits;
  const configured = clusterOption(state.store.configuration, 'node-action-limit');
  for (const id of state.view.members) {
    const name = nodeNameOf(state, id);
    const cores = state.agreement.cores.get(name);
    if (configured > 0) limits.set(name, configured);
    else if (cores !== undefined) limits.set(name, JOBS_PER_CORE * cores);
  }
  return limits;
}
