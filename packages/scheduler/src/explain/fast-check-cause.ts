/** Describes a ban that results from the fast check of a hot standby. */
import { type ClusterNode, type ClusterResource, FAST_CHECK_PREFIX } from '@holdfast/status';
import { type DecisionCause, ruleCause } from './cause.ts';

export function fastCheckCause({ xmlId }: ClusterResource, node: ClusterNode): DecisionCause {
  return ruleCause('fast-check', `${FAST_CHECK_PREFIX}${xmlId}`, `${xmlId} on ${node.name}`);
}
