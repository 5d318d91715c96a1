/**
 * Checks the fencing levels whenever a node's configuration changes. A wrong level does harm only if it is used before
 * the next change. The first configuration of a run is also checked with each device disabled in turn.
 */
import { type FenceDevice, fencePlanFor, type FencingConfig } from '@holdfast/fencing';
import type { NodeMachine } from '@holdfast/node';
import type { Host, World } from '@holdfast/world';
import { fencingLevels } from '../../cluster/fencing.ts';
import type { ClusterDesign } from '../../scenario/scenario.ts';

function mistakeIn(
  cluster: ClusterDesign,
  config: FencingConfig,
  { name }: Host,
): string | undefined {
  const planned = fencePlanFor(config, { target: name, action: 'off' }).map((level) =>
    level.map(({ id }) => id),
  );
  for (const level of fencingLevels(cluster, name)) {
    const ids = level.filter(({ kind }) => kind === 'pdu' || kind === 'bmc').map(({ id }) => id);
    const using = planned.filter((each) => ids.some((id) => each.includes(id)));
    const partial = using.find((each) => !ids.every((id) => each.includes(id)));
    if (partial !== undefined)
      return `would leave a supply of ${name} on with ${partial.join(' ')}`;
    const isEnabled = ids.every((id) => config.devices.some((device) => device.id === id));
    if (ids.length > 0 && isEnabled && using.length === 0)
      return `would not use ${ids.join(' and ')} against ${name}`;
  }
  return undefined;
}

function withDisabled(config: FencingConfig, device: FenceDevice): FencingConfig {
  const { devices, disabledDevices = [] } = config;
  return {
    ...config,
    devices: devices.filter((each) => each !== device),
    disabledDevices: [...disabledDevices, device],
  };
}

/** Reports `wrong-level` if a level omits one of a node's supplies, or if a level of enabled devices is not used. */
export function watchFenceLevels(world: World, cluster: ClusterDesign): void {
  const checked = new WeakMap<NodeMachine, FencingConfig>();
  let hasVaried = false;
  const check = (subject: string, config: FencingConfig): void => {
    for (const host of world.hosts) {
      const mistake = mistakeIn(cluster, config, host);
      if (mistake !== undefined) world.report('wrong-level', `${subject} ${mistake}`);
    }
  };
  world.on('stepped', ({ node, machine }) => {
    const { config } = machine.fencer;
    if (checked.get(machine) === config) return;
    checked.set(machine, config);
    check(node, config);
    if (hasVaried) return;
    hasVaried = config.devices.length > 0;
    for (const device of config.devices)
      check(`without ${device.id}, ${node}`, withDisabled(config, device));
  });
}
