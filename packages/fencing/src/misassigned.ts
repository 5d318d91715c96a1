/**
 * Finds the fencing paths that, according to the configuration alone, cannot all control their nodes. Such a path would
 * switch off the wrong node, or confirm a running one as off.
 */
import { fenceAgentFacts, type NodeName, sameNodeName, shellLine } from '@holdfast/base';
import { fenceLevelsFor, withAllDevicesEnabled } from './configuration.ts';
import { fenceDeviceParametersFor, haveDifferentRedfishSystems } from './device.ts';
import type { FenceDevice, FencingConfig } from './fencer-types.ts';
import {
  deviceAddress,
  deviceHost,
  hasFixedSwitch,
  ignoresPlug,
  isNetworkSwitch,
  outletsOf,
} from './hardware.ts';
import { splitHostEntries } from './host-entries.ts';
import { isListed } from './hosts.ts';
import { fencePlanFor } from './topology.ts';

type Path = { readonly device: FenceDevice; readonly target: NodeName };

export type Misassignment = {
  /** The paths that must not confirm fencing. */
  readonly paths: readonly Path[];
  readonly device: FenceDevice;
  readonly parameter: string;
  readonly what: string;
  /** A command, possibly with a placeholder. */
  readonly fix: string;
};

/**
 * A disabled device still contradicts the others. Stopping one of two devices, as for the maintenance of a BMC, does
 * not show that the other is the correct one.
 */
export function findMisassignments(
  config: FencingConfig,
  nodes: readonly NodeName[],
): readonly Misassignment[] {
  const paths = nodes.flatMap((target) => pathsTo(config, target));
  const isEnabled = ({ device }: Path): boolean => config.devices.includes(device);
  const switches = paths.map(switchesOf);
  const shared = paths.flatMap((path, index) => {
    const others = paths.filter(
      (each, earlier) =>
        earlier < index &&
        each.target !== path.target &&
        (isEnabled(each) || isEnabled(path)) &&
        switches[earlier]?.some((key) => switches[index]?.includes(key)) === true &&
        !haveDifferentRedfishSystems(asSentFor(each), asSentFor(path)),
    );
    const [other] = others;
    if (other === undefined) return [];
    const found = sharedSwitch(other, path);
    const stopped = [other, path].find((each) => !isEnabled(each))?.device.id;
    const hint =
      stopped === undefined ? '' : ` (${stopped} is stopped; delete it if it is obsolete)`;
    return { ...found, what: `${found.what}${hint}`, paths: [...others, path] };
  });
  return [...shared, ...paths.filter(isEnabled).flatMap(repeatedEntry)];
}

function pathsTo(config: FencingConfig, target: NodeName): readonly Path[] {
  const devices = [config, withAllDevicesEnabled(config)].flatMap((each) =>
    fencePlanFor(each, { target, action: 'off' }).flat(),
  );
  return [...new Set(devices)]
    .filter((device) => !isLeftToHostCheck(config, device, target))
    .map((device) => ({ device, target }));
}

/** Returns the reason why the path must not confirm fencing, or undefined if there is none. */
export function misassignmentOf(
  all: readonly Misassignment[],
  id: string,
  node: NodeName,
): Misassignment | undefined {
  return all.find(({ paths }) =>
    paths.some(({ device, target }) => device.id === id && target === node),
  );
}

/** With an explicit `pcmk_host_check`, the user has declared how the device finds its nodes. */
function isLeftToHostCheck(config: FencingConfig, device: FenceDevice, target: NodeName): boolean {
  const isAssigned = isListed(device, target) || fenceLevelsFor(config, target).length > 0;
  return !isAssigned && device.parameters['pcmk_host_check'] !== undefined;
}

/** `pcmk_host_argument` can make any parameter, such as the address, depend on the target. */
function asSentFor({ device, target }: Path): FenceDevice {
  return { ...device, parameters: fenceDeviceParametersFor(device, target).parameters };
}

/** Returns a key for each switch that the path operates. Equal keys mean the same switch. */
function switchesOf(path: Path): readonly string[] {
  const { device, target } = path;
  const sent = asSentFor(path);
  const { kind } = fenceAgentFacts(device.agent);
  // In IPMI, `target` selects a blade behind the BMC.
  if (ignoresPlug(device) && deviceHost(sent) !== undefined)
    return [`${deviceAddress(sent)} bmc ${sent.parameters['target'] ?? ''}`];
  // For an unknown agent, `port` may be a TCP port.
  const hasPlugs =
    kind === 'unknown'
      ? device.parameters['port'] === undefined
      : ['bmc', 'pdu', 'controller'].includes(kind) || isNetworkSwitch(device);
  return hasPlugs ? outletsOf(device, target).map((each) => `${deviceAddress(sent)} ${each}`) : [];
}

function sharedSwitch(other: Path, path: Path): Omit<Misassignment, 'paths'> {
  const { device, target } = path;
  if (device !== other.device) {
    const what = ignoresPlug(device)
      ? `this is the BMC of ${other.target} (${other.device.id}): fencing ${target} would power off ${other.target} and report ${target} as off`
      : `${target} uses an outlet that ${other.device.id} assigns to ${other.target}, so fencing one powers off both`;
    return { device, what, ...correction(device, ...selectorOf(device)) };
  }
  const nodes = `${other.target} and ${target}`;
  if (!hasFixedSwitch(device)) {
    const what = `${nodes} share a plug, so fencing one powers off both`;
    return { device, what, ...correction(device, ...selectorOf(device)) };
  }
  const what = `the device has one switch, but is used for ${nodes}, so it would power off the wrong node`;
  if (device.parameters['pcmk_host_map'] === undefined)
    return { device, what, ...correction(device, 'pcmk_host_list', 'NODE') };
  return { device, what, ...correction(device, 'pcmk_host_map', 'NODE:PLUG') };
}

/** Returns the parameter that selects the switch, and a placeholder for its value. */
function selectorOf(device: FenceDevice): readonly [name: string, placeholder: string] {
  const given = (...names: string[]): string | undefined =>
    names.find((name) => device.parameters[name] !== undefined);
  if (!hasFixedSwitch(device)) return ['pcmk_host_map', 'MAP'];
  const address = ignoresPlug(device) ? given('ip', 'ipaddr') : undefined;
  return address === undefined ? [given('port') ?? 'plug', 'PLUG'] : [address, 'ADDRESS'];
}

/** The entries are not merged, because the second may be a mistyped name. */
function repeatedEntry(path: Path): readonly Misassignment[] {
  const { device, target } = path;
  const entries = splitHostEntries(device.parameters['pcmk_host_map'] ?? '');
  const plugs = new Set(
    entries.filter(({ name = '' }) => sameNodeName(name, target)).map(({ value }) => value),
  );
  if (plugs.size < 2) return [];
  const what = `${target} is listed twice, so only its last plug would be switched off; for several power supplies, write ${target}:${[...plugs].join()}`;
  return [{ paths: [path], device, what, ...correction(device, 'pcmk_host_map', 'MAP') }];
}

function correction(
  { id }: FenceDevice,
  parameter: string,
  placeholder: string,
): Pick<Misassignment, 'parameter' | 'fix'> {
  return {
    parameter,
    fix: shellLine('crm', 'resource', 'param', id, 'set', parameter, placeholder),
  };
}
