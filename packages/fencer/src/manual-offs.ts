/** Determines whether an administrator wants a node to stay off. */
import type { NodeName } from '@holdfast/base';
import type { FenceOrder } from '@holdfast/fencing';
import type { FenceJob } from './job.ts';
import type { FencerState, PendingPowerOn } from './state.ts';

/** Returns the manual "off" operations that a request follows. One that is in effect outranks an automatic reboot. */
export function manualOffsBefore({ cluster }: FencerState, order: FenceOrder): readonly string[] {
  return cluster.manualOffs
    .filter(({ target, isInEffect }) => target === order.target && (!isInEffect || order.isManual))
    .map(({ id }) => id);
}

export function hasLaterManualOff(
  { cluster }: FencerState,
  { target, earlierManualOffs }: FenceJob | PendingPowerOn,
): boolean {
  return cluster.manualOffs.some(
    (each) => each.target === target && !earlierManualOffs.includes(each.id),
  );
}

/** Returns true if enough of the other nodes are members. The survivor of a pair needs no other node. */
export function knowsManualOffs({ cluster }: FencerState, target: NodeName): boolean {
  const present = cluster.members.filter((name) => name !== target);
  return cluster.isQuorate || 2 * present.length > cluster.nodeCount - 1;
}
