/** Turns a careful fencing design into one as users write it: without a useful delay, levels or timeouts. */
import type { Prng } from '@holdfast/base';
import { pick } from '@holdfast/world';
import { type ClusterDesign, type FenceDelay, NODE_NAMES } from '../scenario/scenario.ts';

/** The head start that the cluster gives a node that the configuration does not protect. */
export const HEAD_START_MS = 15_000;

/**
 * Replaces a third of the delays with a mistake, and with the delay that the cluster must then apply. Devices that
 * need more than its head start keep theirs, because only a drill would reveal that. The choice uses the digits of the
 * drawn delay instead of a random number, so that the rest of the design stays the same.
 */
export function withDelayMistake(delay: FenceDelay): FenceDelay {
  if (delay.ms > HEAD_START_MS || delay.ms % 3 !== 0) return delay;
  if (delay.style === 'priority') return { ...delay, ms: 35_000, mistake: 'canceling' };
  const [first] = NODE_NAMES;
  const mistakes: readonly Omit<FenceDelay, 'style'>[] = [
    { node: first, ms: HEAD_START_MS, mistake: 'none' },
    { node: first, ms: HEAD_START_MS + 8000, mistake: 'equal' },
    { node: first, ms: HEAD_START_MS + 12_000, mistake: 'random' },
    { node: delay.node, ms: HEAD_START_MS, mistake: 'short' },
  ];
  return { ...delay, style: 'base', ...mistakes[delay.ms % mistakes.length] };
}

/**
 * The node with the newest data runs the resources, so their priority cannot protect a particular node. The long delay
 * that corrects a mistake is not kept, because each PDU of a node would wait for it.
 */
export function withoutPriority(delay: FenceDelay): FenceDelay {
  if (delay.style !== 'priority') return delay;
  const ms = delay.mistake === undefined ? delay.ms : HEAD_START_MS;
  return { node: delay.node, ms, style: 'base' };
}

/** Omits the topology of half of the clusters whose implied levels are the designed ones. */
export function withImpliedLevels(random: Prng, cluster: ClusterDesign): ClusterDesign {
  const isImplied = /^(bmc-then-)?(dual-)?pdu$/.test(cluster.fencing);
  return isImplied ? { ...cluster, ...pick(random, [{}, { hasNoTopology: true }]) } : cluster;
}
