/** Rejects two nodes on the same power switch, and a node whose plugs would not all be switched. */
import { nodeName, type NodeName } from '@holdfast/base';
import type { CibFault } from '@holdfast/cib';
import type { FencingConfig } from '../fencer-types.ts';
import { parseHostList, parseHostMap } from '../hosts.ts';
import { findMisassignments } from '../misassigned.ts';

export function checkSharedSwitches(
  config: FencingConfig,
  members: readonly NodeName[],
): readonly CibFault[] {
  const nodes = members.length > 0 ? members : listedNodes(config);
  return findMisassignments(config, nodes).map(({ device, parameter, what, fix }) => {
    const value = device.parameters[parameter];
    return {
      code: 'shared-power-switch',
      severity: 'error',
      element: device.id,
      attribute: value === undefined ? '' : parameter,
      value: value ?? '',
      what: `${what}; correct that with ${fix}`,
    };
  });
}

/** A configuration that has never been active may have no nodes. */
function listedNodes({ devices }: FencingConfig): readonly NodeName[] {
  const names = devices.flatMap(({ parameters }) => [
    ...parseHostList(parameters['pcmk_host_list'] ?? ''),
    ...parseHostMap(parameters['pcmk_host_map'] ?? '').keys(),
  ]);
  return [...new Set(names.map((name) => name.toLowerCase()))].map(nodeName);
}
