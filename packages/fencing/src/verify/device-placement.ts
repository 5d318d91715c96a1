/** Warns about a fence device that can be monitored only from its own target. */
import { MINUS_INFINITY, type NodeName, sameNodeName } from '@holdfast/base';
import { type CibFault, clusterOption, type Configuration } from '@holdfast/cib';
import { deviceKnowsTarget } from '../hosts.ts';
import type { FenceDevice, FencingConfig } from '../fencer-types.ts';

export function checkFenceDevicePlacement(
  configuration: Configuration,
  { devices }: FencingConfig,
): readonly CibFault[] {
  const members = configuration.nodes
    .filter(({ kind }) => kind === 'member')
    .map(({ name }) => name);
  if (members.length < 2) return [];
  return devices.flatMap((device): readonly CibFault[] => {
    const targets = members.filter((name) => deviceKnowsTarget(device, name) === 'yes');
    const places = members.filter((name) => mayRun(configuration, device, name));
    const [target] = targets;
    const [place] = places;
    if (target === undefined || target !== place || targets.length > 1 || places.length > 1)
      return [];
    const what = `it can run only on ${target}, the node that it fences, so if ${target} is lost, no other node will have verified that the device works; allow it to run elsewhere`;
    return [{ severity: 'warning', element: device.id, attribute: '', value: '', what }];
  });
}

/** Returns true if plain location constraints allow the device on the node. Rules are left to the scheduler. */
function mayRun(configuration: Configuration, { id }: FenceDevice, node: NodeName): boolean {
  const scores = configuration.constraints.flatMap((each) =>
    each.kind === 'location' &&
    each.what.kind === 'resource' &&
    each.what.id === id &&
    each.node !== undefined &&
    sameNodeName(each.node, node)
      ? [each.score ?? 0]
      : [],
  );
  if (scores.some((score) => score <= MINUS_INFINITY)) return false;
  return clusterOption(configuration, 'symmetric-cluster') || scores.some((score) => score >= 0);
}
