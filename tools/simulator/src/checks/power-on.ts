/**
 * Checks that a node keeps a pending "on" for as long as the outlet is off. The simulated operator soon switches on a
 * forgotten outlet, so a lost command would not show in the outcome of a run.
 */
import { proofKindOf } from '@holdfast/fencing';
import type { NodeMachine } from '@holdfast/node';
import type { World } from '@holdfast/world';
import type { ClusterDesign } from '../scenario/scenario.ts';

type FencerState = NodeMachine['fencer'];
type PowerOns = FencerState['powerOns'];
type PowerOn = PowerOns[number];

/** Returns the elements that the command would switch on. */
function outletsOf({ hardware, hosts }: World, { device, target }: PowerOn): readonly string[] {
  const id = String(hosts.find(({ name }) => name === target)?.id);
  return hardware.wiring.plugs
    .filter((each) => each.device === device && (each.plug ?? id) === id)
    .map(({ switches }) => switches);
}

/** Returns true if the fencer must see the power return before it drops the command. */
function isOwed({ config }: FencerState, record: PowerOn): boolean {
  const device = config.devices.find(({ id }) => id === record.device);
  return device !== undefined && proofKindOf(device) === 'status' && !record.isOnlyForMember;
}

/** Reports `power-on-lost` if a daemon silently drops the command for an outlet that has stayed off. */
export function watchPowerOns(world: World, cluster: ClusterDesign): void {
  // The exercises, whose designs have no resources, change the devices.
  if (cluster.resources.length === 0) return;
  const previous = new WeakMap<FencerState, PowerOns>();
  /** The last time at which each outlet was switched on. A later "off" may come from another node. */
  const restoredAt = new Map<string, number>();
  const createdAt = new WeakMap<PowerOn, number>();
  const canceledAt = new Map<string, number>();
  let wereOff: readonly string[] = [];
  world.hardware.onChange(() => {
    for (const name of wereOff)
      if (world.hardware.isSwitchedOn(name)) restoredAt.set(name, world.now());
    wereOff = [...world.hardware.switchedOff().keys()];
  });
  const hasStayedOff = (record: PowerOn): boolean =>
    outletsOf(world, record).some(
      (name) =>
        !world.hardware.isSwitchedOn(name) &&
        (restoredAt.get(name) ?? -1) < (createdAt.get(record) ?? 0),
    );
  world.on('note', ({ node, note }) => {
    if (note.event === 'power-on-canceled') canceledAt.set(node, world.now());
  });
  world.on('stepped', ({ node, machine: { fencer } }) => {
    const { powerOns } = fencer;
    const before = previous.get(fencer) ?? [];
    if (before === powerOns) return;
    previous.set(fencer, powerOns);
    const now = world.now();
    for (const record of powerOns) createdAt.getOrInsert(record, now);
    const isKept = ({ target, device }: PowerOn): boolean =>
      powerOns.some((each) => each.target === target && each.device === device);
    const lost = before.find((each) => !isKept(each) && isOwed(fencer, each) && hasStayedOff(each));
    if (lost === undefined) return;
    // The step's notes follow this event.
    world.queue.after(0, () => {
      if (canceledAt.get(node) !== now)
        world.report('power-on-lost', `${node} leaves ${lost.target} off at ${lost.device}`);
    });
  });
}
