/** Calculates the delays that a fencing request adds to those of the devices, so that one side survives a split. */
import { epochMs, type NodeId, type NodeName } from '@holdfast/base';
import { clusterOption } from '@holdfast/cib';
import { addedFenceDelayMs, type FenceRetrySlots, priorityTieDelayMs } from '@holdfast/fencing';
import { hasEqualPriorities, priorityFencingDelay, readClusterStatus } from '@holdfast/status';
import { cibSnapshot } from '../dc/cib-snapshot.ts';
import { hasLowestId } from '../lowest-id.ts';
import { peerResumesMs } from '../resume/same-boot-wait.ts';
import { type ControllerState, isViewMember } from '../state.ts';
import { hasPreviousRelease } from '../view/previous-release.ts';
import { isRacingPair, pairAgainst } from './pair.ts';

/** The delays that can precede those of the devices when a lost node is fenced. */
export type RaceDelays = {
  /** Applies whatever the priorities are. */
  readonly addedMs: number;
  /** Applies if the node has the highest priority. */
  readonly priorityMs: number;
  /** Applies if both nodes of a pair have the same priority. */
  readonly tieMs: number;
};

function idOf({ config }: ControllerState, node: NodeName): NodeId | undefined {
  return [...config.names].find(([, name]) => name === node)?.[0];
}

export function raceDelaysAgainst(state: ControllerState, target: NodeName): RaceDelays {
  const pair = isRacingPair(state) ? pairAgainst(state, target) : undefined;
  const targetId = idOf(state, target);
  if (pair === undefined || targetId === undefined) {
    const priorityMs = clusterOption(state.store.configuration, 'priority-fencing-delay');
    return { addedMs: 0, priorityMs, tieMs: 0 };
  }
  return {
    addedMs: addedFenceDelayMs(pair, target),
    priorityMs: pair.priorityDelayMs,
    tieMs:
      pair.priorityDelayMs > 0
        ? priorityTieDelayMs(pair, !hasLowestId(state, targetId), peerResumesMs(state, targetId))
        : 0,
  };
}

/** Returns the delay that this partition, or the one that `isHere` describes, applies to the target. */
export function raceDelayMs(
  state: ControllerState,
  target: NodeName,
  atMs: number,
  isHere: (name: NodeName) => boolean = (name) => isViewMember(state, name),
): number {
  if (isHere(target)) return 0;
  const { addedMs, priorityMs, tieMs } = raceDelaysAgainst(state, target);
  if (priorityMs === 0) return addedMs;
  const cluster = readClusterStatus(cibSnapshot(state), epochMs(atMs));
  if (hasEqualPriorities(cluster)) return addedMs + tieMs;
  const isFavorite = priorityFencingDelay(cluster, target, ({ name }) => isHere(name)) > 0;
  return addedMs + (isFavorite ? priorityMs : 0);
}

/**
 * Returns the slots in which this node may repeat "off", or undefined if it may do so after every delay. The two nodes
 * can disagree about a tie, and their waits are then multiples of each other.
 */
export function retrySlotsAgainst(
  state: ControllerState,
  target: NodeName,
): FenceRetrySlots | undefined {
  if (isViewMember(state, target) || hasPreviousRelease(state)) return undefined;
  const { priorityMs, tieMs } = raceDelaysAgainst(state, target);
  return tieMs === 0
    ? undefined
    : { cycleMs: 2 * priorityMs, offsetMs: hasLowestId(state) ? 0 : priorityMs };
}
