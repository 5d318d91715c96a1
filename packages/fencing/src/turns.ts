/**
 * Calculates how long a node of a pair waits to let its peer fence first, because it has waived its delay, cannot
 * serve, or has the same priority (`docs/internals/decisions/0039-yielding.md`).
 *
 * Invariant: a node adds either nothing or the whole yield to its delays, and the yield is the same on both nodes. If
 * one node adds it, the other has finished before it ends. If both do, the configured head start is unchanged. The
 * nodes therefore need not agree on who yields. Any other amount could make both send "off" at the same time.
 */
import type { NodeName } from '@holdfast/base';
import type { FencingConfig } from './fencer-types.ts';
import {
  areWaitsApart,
  type FenceWait,
  firstFenceWait,
  waitOfFenceLevel,
  withoutManualFencing,
} from './level-wait.ts';
import { RACE_SKEW_MS } from './race.ts';
import { offInFlightMs, racingLevels } from './safe-delay.ts';
import { fencePlanFor } from './topology.ts';

/** The time that the peer may spend on scheduling and queries, besides its delays. */
const SLACK_MS = 5000;
/** The delay may have been chosen for the other node's devices, and these may be slower. */
export const HEAD_START_MS_MIN = 15_000;

export type FencingPair = {
  readonly fencer: FencingConfig;
  readonly self: NodeName;
  readonly peer: NodeName;
  readonly priorityDelayMs: number;
  /** What the cluster adds to the delays of the devices that fence one node (`head-start.ts`). */
  readonly addedDelay?: { readonly target: NodeName; readonly delayMs: number } | undefined;
};

export function addedFenceDelayMs({ addedDelay }: FencingPair, target: NodeName): number {
  return addedDelay?.target === target ? addedDelay.delayMs : 0;
}

export function withAddedDelay(pair: FencingPair, target: NodeName, wait: FenceWait): FenceWait {
  const addedMs = addedFenceDelayMs(pair, target);
  return { leastMs: wait.leastMs + addedMs, mostMs: wait.mostMs + addedMs };
}

function firstWait(pair: FencingPair, target: NodeName): FenceWait {
  return withAddedDelay(pair, target, firstFenceWait(withoutManualFencing(pair.fencer), target));
}

/**
 * Returns how long `self` waits if neither node has the higher priority, as while no service runs. The nodes may
 * disagree about that during a move, so the time differs by at least the priority delay from every time that the peer
 * may wait: 0, the priority delay, or its own time for a tie. It is shorter if a restarted peer could resume meanwhile.
 */
export function priorityTieDelayMs(
  pair: FencingPair,
  goesFirst: boolean,
  peerResumesMs = Infinity,
): number {
  const { fencer, self, peer, priorityDelayMs } = pair;
  if (priorityDelayMs === 0 || !isRace(fencer, [self, peer])) return 0;
  const [own, other] = [firstWait(pair, self), firstWait(pair, peer)];
  if (areWaitsApart(own, other, RACE_SKEW_MS)) return 0;
  const tieMs = (goesFirst ? 2 : 3) * priorityDelayMs;
  const roomMs = peerResumesMs + own.leastMs - other.mostMs;
  if (tieMs + HEAD_START_MS_MIN <= roomMs) return tieMs;
  // The peer sends "off" at once, after the priority delay, or when it resumes. The middle of the wider gap is safest.
  const middleMs =
    roomMs > 2 * priorityDelayMs
      ? (priorityDelayMs + roomMs) / 2
      : Math.min(priorityDelayMs, roomMs) / 2;
  return Math.round(Math.max(0, Math.min(tieMs, middleMs)));
}

function longestPriorityDelayMs(pair: FencingPair): number {
  return Math.max(pair.priorityDelayMs, priorityTieDelayMs(pair, false));
}

export function isRace(fencer: FencingConfig, nodes: readonly NodeName[]): boolean {
  return nodes.every((node) => racingLevels(fencer, node).length > 0);
}

/** The times that a node needs to fence its peer. */
type FenceTurn = {
  /** The longest delay of a level. */
  readonly delayMs: number;
  /** The time until "off" is sent, if the delay of every level is served. */
  readonly sendMs: number;
  /** The time from then until the target has stopped. */
  readonly headStartMs: number;
};

export function fenceTurnAgainst(pair: FencingPair, target: NodeName): FenceTurn {
  const { fencer, priorityDelayMs } = pair;
  const levels = fencePlanFor(fencer, { target, action: 'off' });
  const deviceMs =
    addedFenceDelayMs(pair, target) +
    Math.max(0, ...levels.map((level) => waitOfFenceLevel(level, target).mostMs));
  const delayMs = deviceMs + priorityDelayMs;
  return {
    delayMs,
    sendMs: levels.length * (deviceMs + longestPriorityDelayMs(pair)) + SLACK_MS,
    headStartMs: Math.max(delayMs, HEAD_START_MS_MIN, offInFlightMs(fencer, target)),
  };
}

/** Returns the time that a yielding node adds to its delays. */
export function fenceYieldMs(pair: FencingPair): number {
  const turns = [pair.self, pair.peer].map((target) => fenceTurnAgainst(pair, target));
  return Math.max(...turns.map(({ sendMs, headStartMs }) => sendMs + headStartMs));
}

/** Returns how long a restarted daemon must allow for its peer to fence it, if that peer also yields in a tie. */
export function longestFenceTurnMs(pair: FencingPair): number {
  const turns = [pair.self, pair.peer].map((target) => ({
    target,
    ...fenceTurnAgainst(pair, target),
  }));
  if (priorityTieDelayMs(pair, false) > 0)
    return (
      fenceYieldMs(pair) +
      Math.max(...turns.map((turn) => turn.sendMs)) +
      Math.max(...turns.map((turn) => turn.headStartMs))
    );
  return Math.max(
    ...turns.map(({ target, sendMs }) => sendMs + offInFlightMs(pair.fencer, target)),
  );
}

export type FenceYield = {
  /** The time to add, which is 0 if the node must not yield. */
  readonly yieldMs: number;
  /** How much later a restarted peer would have to resume for the node to yield, or 0. */
  readonly missingMs: number;
};

/**
 * Returns the yield of a node that cannot serve. A peer whose daemon has restarted requests fencing `peerResumesMs`
 * after this node at the earliest, and must be off by then.
 */
export function planFenceYield(pair: FencingPair, peerResumesMs = Infinity): FenceYield {
  const { fencer, self, peer } = pair;
  if (!isRace(fencer, [self, peer])) return { yieldMs: 0, missingMs: 0 };
  const yieldMs = fenceYieldMs(pair);
  const sentMs = firstWait(pair, peer).mostMs + longestPriorityDelayMs(pair) + yieldMs;
  const headStartMs = Math.max(
    ...[self, peer].map((target) => fenceTurnAgainst(pair, target).headStartMs),
  );
  const missingMs = sentMs + headStartMs - peerResumesMs - firstWait(pair, self).leastMs;
  return missingMs > 0 ? { yieldMs: 0, missingMs } : { yieldMs, missingMs: 0 };
}
