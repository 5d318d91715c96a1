/** Checks that the "on" of a reboot is stored before the "off", and is sent only when the target may have power. */
import { pendingFences } from '@holdfast/controller';
import type { NodeMachine } from '@holdfast/node';
import type { World } from '@holdfast/world';
import { type DeviceRun, watchDeviceRuns } from './device-runs.ts';

type PowerOn = NodeMachine['fencer']['powerOns'][number];

/** A failing disk delays fencing by this long. */
const STORE_MS_MAX = 1000;

/** Returns the reason why the target must not get power now, or undefined if it may. */
function whyStaysOff(
  { fencer, controller, power }: NodeMachine,
  record: PowerOn,
): string | undefined {
  const { target, isOnlyForMember, earlierManualOffs } = record;
  const { members, manualOffs } = fencer.cluster;
  const isFencedByPeer = pendingFences(controller.replica).some(
    (each) => each.target === target && each.action !== 'on' && each.origin !== power.self,
  );
  if (isFencedByPeer || fencer.jobs.has(target)) return 'it is being fenced';
  if (isOnlyForMember && !members.includes(target)) return 'it is meant to stay off';
  return manualOffs.some((each) => each.target === target && !earlierManualOffs.includes(each.id))
    ? 'an administrator has switched it off'
    : undefined;
}

/** Reports `early-power-on`, and `power-on-lost` if a reboot begins before its "on" is on the disk. */
export function watchPowerOnOrder(world: World): void {
  const created = new WeakMap<PowerOn, { readonly at: number; readonly revision: number }>();
  const stored = new WeakMap<NodeMachine, number>();
  world.on('stepped', ({ node, machine, input }) => {
    // The records with which a daemon starts come from its disk.
    const at = stored.has(machine) ? world.now() : -Infinity;
    const revision =
      input?.kind === 'power-on-stored' ? input.revision : (stored.get(machine) ?? 0);
    stored.set(machine, revision);
    for (const record of machine.fencer.powerOns) {
      if (!created.has(record)) created.set(record, { at, revision });
      const why = record.run && whyStaysOff(machine, record);
      if (why !== undefined)
        world.report('early-power-on', `${node} switches ${record.target} on, although ${why}`);
    }
  });
  const checkOff = ({ node, machine, job, action, device, target }: DeviceRun): void => {
    const { powerOns, cluster } = machine.fencer;
    if (action !== 'off' || job?.action !== 'reboot' || job.order.staysOffIfOff === true) return;
    if (cluster.manualOffs.some((each) => each.target === target)) return;
    const record = powerOns.find((each) => each.target === target && each.device === device);
    const write = record && created.get(record);
    const isSafe =
      write !== undefined &&
      ((stored.get(machine) ?? 0) > write.revision || world.now() - write.at >= STORE_MS_MAX - 1);
    if (!isSafe)
      world.report(
        'power-on-lost',
        `${node} reboots ${target} with ${device} before it has stored the "on"`,
      );
  };
  watchDeviceRuns(world, { onStart: checkOff });
}
