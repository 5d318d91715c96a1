/**
 * Makes a node that cannot serve yield the arbitrator's vote and the fence race to its peer, and a node that was frozen
 * the race (`docs/internals/decisions/0039-yielding.md`).
 */
import { type Instant, type NodeName, type Note, note } from '@holdfast/base';
import {
  fencingPairOf,
  isNodeProvenDown,
  isYieldReasonOutdated,
  peerResumesMs,
  wallClockMs,
  whyMemberYields,
} from '@holdfast/controller';
import { type FenceOrder, type FenceYield, planFenceYield } from '@holdfast/fencing';
import { isLateAgainst, yieldToPeerMs } from '@holdfast/power-monitor';
import type { NodeMachine } from './state.ts';
import { doesFencingNeedVote } from './vote-order.ts';

/**
 * Must be called when a ring ends, before the controller learns of it. The last state that both nodes shared decides,
 * because the split itself removes the peer's attributes and can change this node's promotion score.
 */
export function recordYielding(state: NodeMachine, now: Instant): void {
  const { controller, config, power } = state;
  const { view, replica } = controller;
  if (view.kind !== 'agreed') return;
  const names = [...config.names.values()];
  if (view.members.length > 1) {
    const reasonOf = (name: NodeName): string | undefined =>
      whyMemberYields(controller, name, wallClockMs(controller, now));
    state.yieldReason = reasonOf(power.self);
    state.doesPeerYield = names.some((name) => name !== power.self && reasonOf(name) !== undefined);
  } else if (names.some((name) => isNodeProvenDown(replica, name))) state.yieldReason = undefined;
}

/** Returns what `node` adds to its delays if it yields. A node that needs the vote to fence is in no race. */
export function fenceYieldOf(state: NodeMachine, node: NodeName): FenceYield {
  const { controller, config, fencer } = state;
  const [peerId, peer] = [...config.names].find(([, name]) => name !== node) ?? [];
  if (peerId === undefined || peer === undefined || doesFencingNeedVote(state))
    return { yieldMs: 0, missingMs: 0 };
  const pair = fencingPairOf(controller, node, peer, fencer.config);
  return planFenceYield(pair, peerResumesMs(controller, peerId));
}

/**
 * Returns what this node adds to its delays after a freeze or an outage of its devices. The peer's delay began earlier, so this
 * node waits for the peer's whole turn, which is longer if the peer yields.
 */
export function lateYieldMs(state: NodeMachine, { target, isManual }: FenceOrder): number {
  const { controller, config, fencer, power, doesPeerYield } = state;
  if (isManual === true || power.peers.get(target)?.isMember !== false) return 0;
  if (!isLateAgainst(power, target) || config.names.size !== 2 || doesFencingNeedVote(state))
    return 0;
  const { yieldMs } = planFenceYield(fencingPairOf(controller, power.self, target, fencer.config));
  return doesPeerYield ? 2 * yieldMs : yieldMs;
}

/** Completes "NODE is in standby, but". */
export function yieldObstacleText({ missingMs }: FenceYield): string {
  return `does not let its peer fence first, because a restarted peer could resume during that wait; increase stonith-timeout by ${Math.ceil(missingMs / 1000)} s`;
}

/** Returns the wait that a fencing request must include because this node cannot serve, and the messages about it. */
export function yieldAdvice(
  state: NodeMachine,
  { target, isManual }: FenceOrder,
  now: Instant,
): { readonly leastYieldMs: number; readonly notes: readonly Note[] } {
  const { yieldReason, power, controller } = state;
  if (yieldReason === undefined || isManual === true || power.peers.get(target)?.isMember !== false)
    return { leastYieldMs: 0, notes: [] };
  // Safe mode and a cluster shutdown end by themselves, and the node fences only then.
  if (isYieldReasonOutdated(controller, power.self, yieldReason, wallClockMs(controller, now)))
    return { leastYieldMs: 0, notes: [] };
  const plan = fenceYieldOf(state, power.self);
  const { missingMs } = plan;
  // Both nodes must add the same time, and a waiver may have announced another one.
  const yieldMs = plan.yieldMs && (yieldToPeerMs(power, target, Infinity) || plan.yieldMs);
  const outcome =
    missingMs > 0
      ? `but ${yieldObstacleText(plan)}`
      : `so it waits ${yieldMs} ms longer for ${target} to fence first`;
  const text = `${power.self} ${yieldReason}, ${outcome}`;
  const notes = [note('notice', 'fence-delay', text, { node: target })];
  return { leastYieldMs: yieldMs, notes: yieldMs + missingMs > 0 ? notes : [] };
}
