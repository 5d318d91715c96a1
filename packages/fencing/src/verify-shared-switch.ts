/** Finds two nodes on the same power switch. Fencing one would power off both, or the wrong one. */
import { type NodeName, sameNodeName } from '@holdfast/base';
import type { CibFault } from '@holdfast/cib';
import type { FenceDevice } from './fencer-types.ts';
import { deviceKnowsTarget, parseHostMap } from './hosts.ts';

/** BMC agents. Each controls only the machine that it is built into, and ignores the plug. */
const BOARD = /^fence[-_](holdfast_)?(ipmi|ipmilan|idrac|ilo\d*|imm)$/;

export function checkSharedSwitches(
  devices: readonly FenceDevice[],
  members: readonly NodeName[],
): readonly CibFault[] {
  const first = new Map<string, { readonly node: NodeName; readonly device: string }>();
  return devices.flatMap((device) =>
    members.flatMap((node) =>
      switchesOf(device, node).flatMap((key): readonly CibFault[] => {
        const other = first.get(key);
        if (other === undefined) first.set(key, { node, device: device.id });
        // Conflicts within a single device are detected when its parameters are checked.
        if (other === undefined || other.node === node || other.device === device.id) return [];
        return [faultOf(device, node, other)];
      }),
    ),
  );
}

function faultOf(
  device: FenceDevice,
  node: NodeName,
  other: { readonly node: NodeName; readonly device: string },
): CibFault {
  const place = { element: device.id, attribute: 'ip', value: addressOf(device) ?? '' };
  return BOARD.test(device.agent)
    ? {
        ...place,
        severity: 'error',
        what: `this is the BMC of ${other.node} (${other.device}): fencing ${node} would power off ${other.node} and report ${node} as off`,
      }
    : {
        ...place,
        severity: 'warning',
        what: `${node} uses an outlet that ${other.device} assigns to ${other.node}, so fencing one powers off both`,
      };
}

/**
 * Returns a key for each switch that the device operates for this node. Equal keys mean the same switch. Returns an
 * empty list if the configuration does not identify the switch.
 */
function switchesOf(device: FenceDevice, node: NodeName): readonly string[] {
  const address = addressOf(device);
  if (address === undefined || deviceKnowsTarget(device, node) !== 'yes') return [];
  const { ipport = '', plug, port, pcmk_host_map: map = '' } = device.parameters;
  const place = `${address} ${ipport}`;
  if (BOARD.test(device.agent)) return [place];
  const mapped = [...parseHostMap(map)].find(([name]) => sameNodeName(name, node))?.[1];
  const plugs = plug ?? port ?? mapped;
  return plugs === undefined ? [] : plugs.split(',').map((each) => `${place} ${each}`);
}

function addressOf({ parameters }: FenceDevice): string | undefined {
  return parameters['ip'] ?? parameters['ipaddr'];
}
