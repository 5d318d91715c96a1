/** Identifies the settings of a device that a real drill has proven. */
import { isSecretName, type NodeName, sha256 } from '@holdfast/base';
import { machineSuffix } from './configuration.ts';
import { fenceDeviceParametersFor } from './device.ts';
import type { FenceDevice, FencingConfig } from './fencer-types.ts';

/** Parameters that affect neither which device is used nor which outlet it switches. */
const INCIDENTAL = /^(delay|retry_on|.*_(timeout|wait))$/;

export function drillKey(device: FenceDevice, target: NodeName): string {
  const { plug, parameters } = fenceDeviceParametersFor(device, target);
  const settings = Object.entries(parameters)
    .filter(([name]) => !isSecretName(name) && !INCIDENTAL.test(name))
    .sort(([a], [b]) => (a < b ? -1 : 1));
  const actions = ['off', 'status'].map((action) => device.parameters[`pcmk_${action}_action`]);
  return `${target} ${sha256(JSON.stringify([device.agent, plug, settings, actions]))}`;
}

/** A drill proves nothing about a later machine. */
export function machineDrillKey(
  config: FencingConfig,
  device: FenceDevice,
  target: NodeName,
): string {
  return drillKey(device, target) + machineSuffix(config, target);
}
