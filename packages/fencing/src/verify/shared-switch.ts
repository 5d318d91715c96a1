/** Finds two nodes on the same power switch. Fencing one would power off both, or the wrong one. */
import { type NodeName, sameNodeName } from '@holdfast/base';
import type { CibFault } from '@holdfast/cib';
import { haveDifferentRedfishSystems } from '../device.ts';
import type { FenceDevice } from '../fencer-types.ts';
import { deviceKnowsTarget, parseHostMap } from '../hosts.ts';
import { deviceHost, ignoresPlug, splitPlugs } from '../hardware.ts';

export const SHARED_SWITCH = 'shared-power-switch';

/** A node and the device that fences it. */
type SwitchUser = { readonly node: NodeName; readonly device: FenceDevice };

export function checkSharedSwitches(
  devices: readonly FenceDevice[],
  members: readonly NodeName[],
): readonly CibFault[] {
  const users = new Map<string, readonly SwitchUser[]>();
  return devices.flatMap((device) =>
    members.flatMap((node) =>
      switchesOf(device, node).flatMap((key): readonly CibFault[] => {
        const earlier = users.get(key) ?? [];
        const other = earlier.find((each) => !haveDifferentRedfishSystems(each.device, device));
        if (other === undefined) users.set(key, [...earlier, { node, device }]);
        // Conflicts within a single device are detected when its parameters are checked.
        if (other === undefined || other.node === node || other.device.id === device.id) return [];
        return [faultOf(device, node, other)];
      }),
    ),
  );
}

function faultOf(device: FenceDevice, node: NodeName, other: SwitchUser): CibFault {
  const place = {
    code: SHARED_SWITCH,
    element: device.id,
    attribute: 'ip',
    value: deviceHost(device) ?? '',
  };
  return ignoresPlug(device)
    ? {
        ...place,
        severity: 'error',
        what: `this is the BMC of ${other.node} (${other.device.id}): fencing ${node} would power off ${other.node} and report ${node} as off`,
      }
    : {
        ...place,
        severity: 'warning',
        what: `${node} uses an outlet that ${other.device.id} assigns to ${other.node}, so fencing one powers off both`,
      };
}

/**
 * Returns a key for each switch that the device operates for this node. Equal keys mean the same switch. Returns an
 * empty list if the configuration does not identify the switch.
 */
function switchesOf(device: FenceDevice, node: NodeName): readonly string[] {
  const address = deviceHost(device);
  if (address === undefined || deviceKnowsTarget(device, node) !== 'yes') return [];
  const { ipport = '', plug, port, pcmk_host_map: map = '' } = device.parameters;
  const place = `${address} ${ipport}`;
  if (ignoresPlug(device)) return [place];
  const mapped = [...parseHostMap(map)].find(([name]) => sameNodeName(name, node))?.[1];
  const plugs = plug ?? port ?? mapped;
  return plugs === undefined ? [] : splitPlugs(device, plugs).map((each) => `${place} ${each}`);
}
