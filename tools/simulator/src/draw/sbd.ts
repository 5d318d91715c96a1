/** Replaces the fencing design of some clusters with shared disks. */
import type { Prng } from '@holdfast/base';
import { pick } from '@holdfast/world';
import type { ClusterDesign } from '../scenario/scenario.ts';
import { withDelayMistake } from './by-hand.ts';
import { drawDelay } from './cluster.ts';

/** The target needs up to one round to read its slot, so a message takes effect later than a power command. */
const DELIVERY_MS = 1200;

export function withSbd(random: Prng, cluster: ClusterDesign): ClusterDesign {
  if (!random.chance(1, 7)) return cluster;
  const fencing = pick(random, ['sbd', 'sbd', 'bmc-then-sbd', 'sbd-then-bmc']);
  return {
    ...cluster,
    fencing,
    sbdDisks: pick(random, [1, 1, 2, 3, 3]),
    ...pick(random, [{}, { sbdStyle: 'options' }, { sbdStyle: 'legacy' }]),
    watchdogMs: pick(random, [3000, 5000]),
    ...(cluster.delay && { delay: drawSbdDelay(random, { ...cluster, fencing }) }),
  };
}

/** Draws a delay that does not depend on the placement of the resources, which has already been drawn. */
function drawSbdDelay(random: Prng, cluster: ClusterDesign): NonNullable<ClusterDesign['delay']> {
  const { node, ms } = drawDelay(random, cluster);
  return withDelayMistake({ node, ms: ms + DELIVERY_MS, style: 'base' });
}
