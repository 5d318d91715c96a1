/**
 * Checks the fencing delays of a two-node cluster. Without delays, nodes that lose contact fence each other
 * simultaneously and both go down.
 */
import type { NodeName } from '@holdfast/base';
import {
  type CibFault,
  clusterOption,
  type Configuration,
  everyResource,
  metaAttributesOf,
  metaOption,
  type Resource,
} from '@holdfast/cib';
import { delayBounds } from '../delays.ts';
import { fenceAgentDelayMs } from '../device.ts';
import { deviceKnowsTarget } from '../hosts.ts';
import type { FenceDevice, FencingConfig } from '../fencer-types.ts';
import {
  areWaitsApart,
  type FenceWait,
  firstFenceWait,
  waitOfFenceLevel,
  withoutManualFencing,
} from '../level-wait.ts';
import { isSbdFenceDevice, isWatchdogFenceDevice } from '../proof.ts';
import { RACE_SKEW_MS } from '../race.ts';
import { fenceLevelsFor, fencePlanFor } from '../topology.ts';

/** The code of every diagnostic in this file. */
export const FENCE_RACE = 'fence-race';

export function checkRace(
  configuration: Configuration,
  config: FencingConfig,
  members: readonly NodeName[],
): readonly CibFault[] {
  const switching = config.devices.filter((device) => !isWatchdogFenceDevice(device));
  const fencer = withoutManualFencing({ ...config, devices: switching });
  const [one, two] = members;
  if (members.length !== 2 || one === undefined || two === undefined) return [];
  const priorityMs = clusterOption(configuration, 'priority-fencing-delay');
  if (priorityMs > 0) return checkPriority(configuration, fencer, [one, two], priorityMs);
  const { devices } = fencer;
  const first = waitBefore(fencer, one);
  const second = waitBefore(fencer, two);
  if (first === undefined || second === undefined) return checkAnyDelay(devices, members);
  return areWaitsApart(first, second) ? [] : checkOverlap(devices, [one, two], [first, second]);
}

function checkOverlap(
  devices: readonly FenceDevice[],
  [one, two]: readonly [NodeName, NodeName],
  [first, second]: readonly [FenceWait, FenceWait],
): readonly CibFault[] {
  const isPlain = first.mostMs === 0 && second.mostMs === 0;
  if (!isPlain) return [onResources(overlap(one, two, first, second))];
  const isShared = devices.some(
    (device) =>
      deviceKnowsTarget(device, one) === 'yes' && deviceKnowsTarget(device, two) === 'yes',
  );
  return devices.length > 1 || isShared ? [noDelay()] : [];
}

function onResources(what: string): CibFault {
  return {
    severity: 'warning',
    element: 'resources',
    attribute: '',
    value: '',
    what,
    code: FENCE_RACE,
  };
}

function runsAlikeOnBothNodes(configuration: Configuration, resource: Resource): boolean {
  if (resource.kind !== 'clone' || resource.promotable) return false;
  return metaOption(metaAttributesOf(configuration, resource), 'clone-max') !== 1;
}

/**
 * Checks `priority-fencing-delay`. This delay protects the node whose resources have the higher priority, so it needs
 * priorities that distinguish the nodes.
 */
function checkPriority(
  configuration: Configuration,
  fencer: FencingConfig,
  [one, two]: readonly [NodeName, NodeName],
  priorityMs: number,
): readonly CibFault[] {
  const place = {
    code: FENCE_RACE,
    severity: 'warning',
    element: 'cib-bootstrap-options',
    attribute: 'priority-fencing-delay',
    value: `${priorityMs / 1000}s`,
  } as const;
  const hasPriority = (resource: Resource): boolean =>
    [...everyResource([resource])].some(
      (each) => metaOption(metaAttributesOf(configuration, each), 'priority') > 0,
    );
  const prioritized = configuration.resources.filter(hasPriority);
  if (prioritized.length === 0) {
    const what =
      'no resource has a priority, so this delay does not protect the node that runs the services; set the priority meta-attribute on the important resources';
    return [{ ...place, what }];
  }
  if (prioritized.every((each) => runsAlikeOnBothNodes(configuration, each))) {
    const what =
      'only clones that run on both nodes have a priority, so this delay does not protect the node that runs the services; set the priority meta-attribute on a resource that runs on one node';
    return [{ ...place, what }];
  }
  const [first, second] = [firstFenceWait(fencer, one), firstFenceWait(fencer, two)];
  const longest = Math.max(first.mostMs - second.leastMs, second.mostMs - first.leastMs);
  if (longest === 0 || priorityMs > longest + RACE_SKEW_MS) return [];
  const what = `a device has its own delay of up to ${longest / 1000}s, counting all devices of its level, which can cancel out this one, so both nodes may fence each other; make this delay at least twice as long`;
  return [{ ...place, what }];
}

function overlap(
  ...[one, two, first, second]: readonly [NodeName, NodeName, FenceWait, FenceWait]
): string {
  return first.leastMs === second.leastMs && first.mostMs === second.mostMs
    ? `equal delays protect neither node: if the link fails, ${one} and ${two} may fence each other; set a longer pcmk_delay_base on the device that fences the more important node`
    : `the delay ranges for fencing ${one} and ${two} overlap, so both may fence each other; make one pcmk_delay_base longer than the other node's maximum delay`;
}

function noDelay(): CibFault {
  return onResources(
    'no fence device has a delay: if the link fails, both nodes may fence each other; set pcmk_delay_base on the device that fences the more important node',
  );
}

/** Checks that at least one device has a delay. Used when it is not known which device fences which node. */
function checkAnyDelay(
  devices: readonly FenceDevice[],
  members: readonly NodeName[],
): readonly CibFault[] {
  const hasDelay = devices.some((device) =>
    members.some((node) => delayBounds(device, node).mostMs + fenceAgentDelayMs(device) > 0),
  );
  // A single device may serve only one node, but a shared disk serves both.
  const isForOne = devices.length < 2 && !devices.some(isSbdFenceDevice);
  return hasDelay || isForOne ? [] : [noDelay()];
}

/** Returns the delay of the first level that fences the node, or undefined if that level is not known. */
function waitBefore(fencer: FencingConfig, node: NodeName): FenceWait | undefined {
  const [level = []] = fencePlanFor(fencer, { target: node, action: 'off' });
  const isCertain = fenceLevelsFor(fencer, node).length > 0;
  if (
    level.length === 0 ||
    (!isCertain && level.some((each) => deviceKnowsTarget(each, node) !== 'yes'))
  )
    return undefined;
  return waitOfFenceLevel(level, node);
}
