/**
 * Repeatedly cuts the link of a two-node cluster. No matter how slow the fence devices are, the two nodes must never
 * both go down.
 */
import { recordEvent } from './simulation-context.ts';
import type { SimulatedCluster } from './simulated-cluster.ts';

/** Advances the simulation. Each function returns false if an invariant was violated. */
export type Pace = {
  readonly run: (lengthMs: number) => boolean;
  /** Runs until both nodes are idle members again and everything in flight has arrived. */
  readonly rest: (when: string) => boolean;
};

export function cutAgainAndAgain(world: SimulatedCluster, pace: Pace): boolean {
  const { plan, stage, network, power, shots } = world;
  const [first, second] = plan.nodes;
  if (first === undefined || second === undefined) return true;
  for (const [index, { lengthMs, timings }] of plan.cuts.entries()) {
    const words = [...timings].map(([device, each]) => `${device} up to ${each.workMsMax} ms`);
    recordEvent(stage, 'network', `cut ${index + 1}: for ${lengthMs} ms; ${words.join(', ')}`);
    power.timings = timings;
    shots.beginCut();
    network.cut(first.id, second.id, lengthMs);
    network.cut(second.id, first.id, lengthMs);
    if (!pace.run(lengthMs)) return false;
    if (!pace.rest(`after cut ${index + 1}`)) return false;
    shots.endCut();
  }
  power.timings = new Map<string, never>();
  return true;
}
