/** Draws the conditions under which a cluster's failover forecast is tested. */
import { between, pick } from '@holdfast/world';
import { drawStep } from '../draw/steps.ts';
import { nodeNames, type Step } from '../scenario/scenario.ts';
import { stepKind } from '../steps/kinds.ts';
import type { Drawing } from '../steps/step-kind.ts';

/** The cluster can observe each of these. A hidden fault, such as a lying device, counts as a further failure. */
const KINDS = [
  'standby',
  'node-maintenance',
  'maintenance',
  'unmanage',
  'stop-resource',
  'move',
  'ban',
  'no-quorum-policy',
  'stop-daemon',
  'unplug',
  'panic',
  'restart-daemon',
  'isolate',
  'fence',
  'crash-service',
  'crash-service',
  'fail-resource',
  'device',
  'cut-from-devices',
  'cut-from-arbitrator',
  'wrong-sbd-file',
  'cut-replication',
];

const CONDITIONS_MAX = 4;
const SPACING_MS = 15_000;
/** Outlasts every trial. */
const FOREVER_MS = 36_000_000;
/** Long enough for every brief fault to end, and for a monitor to notice every lasting one. */
const AFTERWARD_MS = 45_000;

export type Conditions = { readonly steps: readonly Step[]; readonly lengthMs: number };

/** Two thirds of the conditions last. At the end, the operator tests every fencing path, as a regular drill would. */
export function drawConditions(drawing: Drawing): Conditions {
  const { random, cluster } = drawing;
  const kinds = KINDS.filter((kind) => stepKind(kind).suits?.(cluster) !== false);
  const nodes = nodeNames(cluster);
  const steps = Array.from({ length: between(random, 0, CONDITIONS_MAX) }, (_, index): Step => {
    const kind = pick(random, kinds);
    return {
      ...drawStep(drawing, kind, index * SPACING_MS, pick(random, nodes)),
      ...(kind === 'device' && { value: 'silent' }),
      forMs: random.chance(2, 3) ? FOREVER_MS : between(random, 500, SPACING_MS),
    };
  });
  if (steps.length === 0) return { steps, lengthMs: 0 };
  const atMs = steps.length * SPACING_MS + AFTERWARD_MS;
  const drills = nodes.flatMap((node) =>
    nodes.map((peer): Step => ({ atMs, kind: 'drill', node, peer })),
  );
  return { steps: [...steps, ...drills], lengthMs: atMs + 1000 };
}
