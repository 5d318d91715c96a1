/**
 * Notices that this node has fallen behind its peer in a fence race. The turns of the two nodes count from the loss of
 * the membership, which a node that was frozen sees late. On waking, such a node also receives queued datagrams, so the
 * age of the silence does not reveal the freeze.
 */
import type { NodeName } from '@holdfast/base';
import { respondingLevels } from '../evidence.ts';
import type { PowerMonitorState, PowerPeer, StepContext } from '../state.ts';

const CHECK_MS = 1500;
const FROZEN_MS = 3000;
/** If the peer is not silent, a freeze counts for this long, which exceeds the usual membership timeouts. */
const RECENT_MS = 60_000;

export function checkLateness(turn: StepContext, peer: PowerPeer, isApart: boolean): void {
  const { state, now } = turn;
  const { pairing } = peer;
  if (now - (pairing.checkedAt ?? now) > FROZEN_MS) pairing.thawedAt = now;
  const since = state.silences.get(peer.id)?.since ?? now - recentMs(state);
  pairing.isLate =
    isApart &&
    (pairing.isLate || pairing.thawedAt > since - FROZEN_MS || hasLostDevices(turn, peer));
}

/** If silences are not watched, this applies to every loss. It then covers only a few attempts to form a ring. */
function recentMs({ watched, detectMs = 0 }: PowerMonitorState): number {
  return watched.length > 0 || detectMs === 0 ? RECENT_MS : 3 * detectMs;
}

/** Returns the time of the next check. There are none without a race, unless a waiver may still be outstanding. */
export function nextLatenessCheck({ state, now }: StepContext, { pairing }: PowerPeer): number {
  const canRace = state.peers.size === 1 && state.config.devices.length > 0;
  const isNeeded = canRace || (pairing.own.waiver ?? pairing.received.turns) !== undefined;
  pairing.checkedAt = isNeeded ? now : undefined;
  return isNeeded ? now + CHECK_MS : Infinity;
}

/** Returns true if this node cannot tell how much of the target's delay has passed. */
export function isLateAgainst({ peers }: PowerMonitorState, target: NodeName): boolean {
  return peers.get(target)?.pairing.isLate === true;
}

export function isLatenessWatched({ peers }: PowerMonitorState): boolean {
  return [...peers.values()].some(({ pairing }) => pairing.checkedAt !== undefined);
}

/** Handles a freeze during which this node's clock stood still. */
export function onPaused({ state, now }: StepContext): void {
  for (const { pairing } of state.peers.values()) pairing.thawedAt = now;
}

/**
 * Applies to the protected node only. Its peer is late only if it misses the end of its turn. Without a waiver, the
 * peer serves its whole delay, so a brief outage does not count.
 */
function hasLostDevices(
  { state, now }: StepContext,
  { id, name, levels, pairing }: PowerPeer,
): boolean {
  const silence = state.silences.get(id);
  if (levels.length === 0 || silence === undefined) return false;
  if (pairing.own.waiver !== undefined) return respondingLevels(state, name, now).length === 0;
  return (
    pairing.own.terms !== undefined &&
    now - silence.since > FROZEN_MS &&
    levels.every(({ paths }) => paths.some(({ failures }) => failures > 0))
  );
}
