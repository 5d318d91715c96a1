/** Starts the checks that compare each decision about fencing with the commands and responses that preceded it. */
import type { World } from '@holdfast/world';
import type { ClusterDesign } from '../../scenario/scenario.ts';
import { watchDelayWaivers } from './delay-waivers.ts';
import { watchFenceDelays } from './delays.ts';
import { watchFenceLevels } from './levels.ts';
import { watchPowerOnOrder } from './power-on-order.ts';
import { watchFenceProofs } from './proofs.ts';
import { watchPowerReadings } from './readings.ts';
import { watchFenceWaits } from './waits.ts';

export function watchFencingRules(world: World, cluster: ClusterDesign): void {
  // The exercises, whose designs have no resources, change the devices.
  if (cluster.resources.length === 0) return;
  watchFenceLevels(world, cluster);
  watchFenceWaits(world, cluster);
  watchFenceDelays(world, cluster);
  watchFenceProofs(world, cluster);
  if (cluster.hasNeighborProbes === true) watchDelayWaivers(world);
  watchPowerOnOrder(world);
  watchPowerReadings(world, cluster);
}
