/** Describes what the cluster has added to the configured fencing of a node, and why. */
import { formatDuration, listOf, milliseconds, type NodeName } from '@holdfast/base';
import { clusterOption } from '@holdfast/cib';
import { type ControllerState, peerOf, raceDelaysAgainst } from '@holdfast/controller';
import {
  fenceLevelsFor,
  type FencingConfig,
  impliedFenceLevels,
  redundancyOf,
} from '@holdfast/fencing';

export function impliedLevelTexts(config: FencingConfig, target: NodeName): readonly string[] {
  if (fenceLevelsFor(config, target).length > 0) return [];
  return impliedFenceLevels(config, target).flatMap((level) => {
    const [first, second] = level;
    const redundancy = first && second && redundancyOf(first);
    if (redundancy === undefined) return [];
    return `${listOf(level.map(({ id }) => id))} form one level, because ${target} is fenced only when all its ${redundancy.name} are ${redundancy.verb}; to change that, configure a fencing_topology`;
  });
}

export function impliedDelayTexts(state: ControllerState, target: NodeName): readonly string[] {
  const { configuration } = state.store;
  if (!clusterOption(configuration, 'stonith-enabled')) return [];
  const { addedMs, priorityMs } = raceDelaysAgainst(state, target);
  const reason =
    'because the configured delays would let both nodes switch each other off in a split';
  const text = (ms: number): string => formatDuration(milliseconds(ms));
  return [
    ...(addedMs > 0
      ? [
          `${peerOf(state, target) ?? ''} waits ${text(addedMs)} longer than configured before it fences ${target}, ${reason}`,
        ]
      : []),
    ...(priorityMs > clusterOption(configuration, 'priority-fencing-delay')
      ? [`priority-fencing-delay counts as ${text(priorityMs)}, ${reason}`]
      : []),
  ];
}
