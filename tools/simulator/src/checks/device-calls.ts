/**
 * Checks what the fence devices are asked to do. A call that can only fail delays the recovery until the repair, and a
 * misassigned device may happen to work, so neither would show in the outcome of a run.
 */
import type { FenceAgentRun } from '@holdfast/fencing';
import type { Host, World } from '@holdfast/world';
import { hasMisassignedBmcs, SPARE_DEVICE } from '../cluster/fence-forms.ts';
import type { ClusterDesign } from '../scenario/scenario.ts';

const ACTIONS = ['off', 'on', 'status', 'list', 'monitor'];

/** Reports `wrong-device-call`, and `false-confirmation` if a misassigned device confirms fencing. */
export function watchDeviceCalls(world: World, cluster: ClusterDesign): void {
  // The exercises, whose designs have no resources, change the devices.
  if (cluster.resources.length === 0) return;
  world.on('effect', ({ node, effect }) => {
    if (effect.kind !== 'run-device' || isOfDeletedNode(world.host(node), effect.run)) return;
    const mistake = mistakeIn(world, effect.run);
    if (mistake !== undefined) world.report('wrong-device-call', `${node} ${mistake}`);
  });
  if (!hasMisassignedBmcs(cluster)) return;
  world.on('stepped', ({ machine }) => {
    for (const { state, action, target, devices } of machine.controller.replica.fences)
      if (state === 'done' && action !== 'on' && devices.at(-1) === `bmc-${target}`)
        world.report('false-confirmation', `${target} counts as fenced by a misassigned BMC`);
  });
}

/** A BMC that lists no configured node is used as a level says, because the list may be the mistake. */
function isOfDeletedNode({ daemon }: Host, { device }: FenceAgentRun): boolean {
  const nodes = daemon?.node.controller.store.configuration.nodes ?? [];
  return device.startsWith('bmc-') && nodes.every(({ name }) => device !== `bmc-${name}`);
}

function mistakeIn({ hardware, hosts }: World, run: FenceAgentRun): string | undefined {
  const { device, action, target, plug } = run;
  if (device === SPARE_DEVICE) return `sends ${action} to ${device}, which is not to be used`;
  if (!hardware.wiring.plugs.some((each) => each.device === device)) return undefined;
  if (!ACTIONS.includes(action)) return `sends ${action} to ${device}`;
  if (action === 'list' || action === 'monitor') return undefined;
  const own = hardware.wiring.plugs.find((each) => each.device === device && each.plug === plug);
  const host = hosts.find(({ name }) => name === target);
  return own !== undefined && plug === String(host?.id)
    ? undefined
    : `sends ${action} for ${target} to plug ${plug} of ${device}`;
}
