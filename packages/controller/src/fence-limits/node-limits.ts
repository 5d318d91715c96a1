/** Ends the loops in which a node, rather than a resource, is the reason for fencing. The node is left off. */
import type { Instant, NodeName } from '@holdfast/base';
import type { FenceAction } from '@holdfast/fencing';
import { isResourceFenceReason, REQUESTED_FENCE_REASON } from '@holdfast/status';
import { lastVoteCount } from '../quorum-status.ts';
import { type ControllerState, hasOtherMembers, isViewMember, wallClockMs } from '../state.ts';
import { lossLimitOf, type NewFenceIncident, reachesLimit, relatedIncidents } from './incidents.ts';

/** The transient attribute in which a member reports a problem with its state disk. */
export const DISK_TROUBLE_ATTRIBUTE = 'holdfast-disk';

type Order = { readonly id: string; readonly target: NodeName; readonly reason: string };

/** Returns the incident that an automatic fencing operation would be, or undefined if it is not counted for the node. */
export function nodeIncident(
  state: ControllerState,
  { id, target, reason }: Order,
  atMs: number,
): NewFenceIncident | undefined {
  const common = { id, subject: target, node: target, atMs };
  const life = state.replica.incarnations.get(target);
  if (life === undefined)
    return fencesAfterEveryBoot(state)
      ? { ...common, cause: 'unseen', life: state.config.incarnation }
      : undefined;
  if (!isViewMember(state, target))
    return isResourceFenceReason(reason) ? undefined : { ...common, cause: 'lost', life };
  const attributes = state.replica.nodes.get(target)?.transientAttributes ?? {};
  // A transient request of an administrator ends with the reboot.
  const mayRecur = !('terminate' in attributes) || DISK_TROUBLE_ATTRIBUTE in attributes;
  return reason === REQUESTED_FENCE_REASON && mayRecur
    ? { ...common, cause: 'unfit', life }
    : undefined;
}

/** A node that fences without quorum has `no-quorum-policy=ignore`. A resumption has a limit of its own. */
function fencesAfterEveryBoot(state: ControllerState): boolean {
  const { quorumDevice, partitionRules } = state.config;
  const { quorate, totalVotes } = lastVoteCount(state.quorum);
  const startsAlone = quorumDevice === undefined && partitionRules.coldStartVotes <= totalVotes;
  return !hasOtherMembers(state) && (startsAlone || !quorate);
}

export function fenceActionWithinLimit(
  state: ControllerState,
  order: Order & { readonly action: FenceAction },
  now: Instant,
): FenceAction {
  const incident = nodeIncident(state, order, wallClockMs(state, now));
  const isLast =
    incident !== undefined &&
    reachesLimit(state.fenceIncidents, incident, lossLimitOf(state.store.configuration));
  return isLast && order.action === 'reboot' ? 'off' : order.action;
}

/**
 * Returns false if the member has recently returned from being left off. Either its device can only reset it, or an
 * administrator has switched it on to repair it.
 */
export function mayFenceUnfitMember(state: ControllerState, node: NodeName, now: Instant): boolean {
  const next = { cause: 'unfit', subject: node, atMs: wallClockMs(state, now) } as const;
  return !relatedIncidents(state.fenceIncidents, next).some(
    ({ stage, life }) => stage === 'final' && life !== state.replica.incarnations.get(node),
  );
}
