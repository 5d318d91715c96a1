/**
 * Draws the faults that accompany a step. Independent faults hardly ever last across the return of a node, or hit both
 * copies of the data within one monitor interval, although real ones often have a common cause.
 */
import { between, drawFrom, pick } from '@holdfast/world';
import { nodeNames, type Step } from '../scenario/scenario.ts';
import type { Drawing } from '../steps/step-kind.ts';

/** Moves a fault so that it begins before the outage ends, and lasts until the node has booted and tried to rejoin. */
export function acrossReturn({ random }: Drawing, outage: Step, fault: Step): Step {
  const leadMs = between(random, 0, Math.min(outage.forMs ?? 0, 3000));
  const atMs = outage.atMs + (outage.forMs ?? 0) - leadMs;
  if (fault.forMs === undefined) return { ...fault, atMs: atMs + between(random, 0, 15_000) };
  return { ...fault, atMs, forMs: leadMs + between(random, 8000, 40_000) };
}

/** Returns the fault for two nodes in turn. They overlap, and either node may recover first. */
export function onTwoNodes({ random, cluster }: Drawing, fault: Step): readonly Step[] {
  const first = pick(random, nodeNames(cluster));
  const second = pick(
    random,
    nodeNames(cluster).filter((name) => name !== first),
  );
  const lagMs = drawFrom(random, [0, 1000], [1000, 4000], [1000, 4000], [4000, 15_000]);
  const next = { ...fault, node: second, atMs: fault.atMs + lagMs };
  const { forMs } = fault;
  if (forMs === undefined) return [{ ...fault, node: first }, next];
  return [
    { ...fault, node: first, forMs: lagMs + forMs },
    { ...next, forMs: drawFrom(random, [forMs >> 1, forMs], [forMs, forMs + 90_000]) },
  ];
}
