/** Finds the nodes whose redundant connections cannot be cut together. */
import { listOf, type NodeName, sameNodeName } from '@holdfast/base';
import type { CibFault } from '@holdfast/cib';
import { fenceLevelsFor, withAllDevicesEnabled } from '../configuration.ts';
import type { FenceDevice, FencingConfig } from '../fencer-types.ts';
import { isWiredTo, switchingDevicesOf } from '../hardware.ts';
import { distinctLevels, REDUNDANCIES, withAllConnections } from '../redundancy.ts';
import { fencePlanFor } from '../topology.ts';

export const PARTIAL_LEVEL = 'partial-fencing-level';

/** The IDs of the devices in each of a node's levels. */
type LevelIds = readonly (readonly string[])[];

/** Checks the levels that the user has written. The implied ones are always complete. */
export function checkSupplies(
  fencer: FencingConfig,
  nodes: readonly NodeName[],
): readonly CibFault[] {
  // A cord still supplies power while its device is stopped.
  const config = withAllDevicesEnabled(fencer);
  return REDUNDANCIES.flatMap((redundancy): readonly CibFault[] => {
    const affected = nodes.flatMap((node) => {
      const wired = config.devices.filter(
        (device) => redundancy.isCutBy(device) && isWiredTo(config, device, node),
      );
      const levels =
        wired.length < 2
          ? undefined
          : completedFenceLevels(config, node, wired, redundancy.isCutBy);
      return levels === undefined ? [] : [{ node, levels, ids: wired.map(({ id }) => id) }];
    });
    if (affected.length === 0) return [];
    const names = listOf(affected.map(({ node, ids }) => `${node} (${ids.join(', ')})`));
    const command = fencingTopologyCommand(
      config,
      nodes,
      (node) => affected.find((each) => each.node === node)?.levels,
    );
    const what = `the ${redundancy.name} of ${names} are not ${redundancy.verb} together, so fencing can succeed while the node keeps writing, and resources can run twice; limit each device to the nodes that are connected to it (pcmk_host_map), or put the devices in one level: ${command}`;
    return [
      {
        code: PARTIAL_LEVEL,
        severity: 'error',
        element: 'fencing_topology',
        attribute: '',
        value: '',
        what,
      },
    ];
  });
}

/**
 * Returns the node's levels, extended so that they cut every connection of the `wired` devices, or undefined if they
 * already do. A level that also has another kind of device, such as a BMC, needs no extension.
 */
export function completedFenceLevels(
  config: FencingConfig,
  node: NodeName,
  wired: readonly FenceDevice[],
  isSameKind: (device: FenceDevice) => boolean,
): LevelIds | undefined {
  const before = fencePlanFor(config, { target: node, action: 'off' });
  const after = before.map((level) =>
    switchingDevicesOf(level).every(isSameKind) ? withAllConnections(level, node, wired) : level,
  );
  if (after.flat().length === before.flat().length) return undefined;
  return distinctLevels(after).map((level) => level.map(({ id }) => id));
}

/**
 * Returns the command that gives nodes new levels. The command replaces the whole topology, so it repeats the levels
 * of every other target, and of each node for which `newLevelsOf` returns undefined.
 */
export function fencingTopologyCommand(
  config: FencingConfig,
  nodes: readonly NodeName[],
  newLevelsOf: (node: NodeName) => LevelIds | undefined,
): string {
  const targets = [...nodes, ...config.levels.map(({ target }) => target)]
    .filter((node, index, all) => all.findIndex((each) => sameNodeName(each, node)) === index)
    .flatMap((node) => {
      const changed = nodes.includes(node) ? newLevelsOf(node) : undefined;
      const levels = changed ?? fenceLevelsFor(config, node).map(({ devices }) => devices);
      return levels.length === 0 ? [] : [`${node}:`, ...levels.map((ids) => ids.join(','))];
    });
  return `crm configure fencing_topology ${targets.join(' ')}`;
}
