/** Describes the two nodes of a pair for the calculation of their fencing delays. */
import type { NodeName } from '@holdfast/base';
import { clusterOption } from '@holdfast/cib';
import { type FencingConfig, type FencingPair, readFencingConfig } from '@holdfast/fencing';
import type { ControllerState } from '../state.ts';

export function fencingPairOf(
  { store: { configuration } }: ControllerState,
  self: NodeName,
  peer: NodeName,
  fencer: FencingConfig = readFencingConfig(configuration),
): FencingPair {
  const priorityDelayMs = clusterOption(configuration, 'priority-fencing-delay');
  return { fencer, self, peer, priorityDelayMs };
}
