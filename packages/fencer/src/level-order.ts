/** Reorders a target's fencing levels according to what its power devices have reported since it fell silent. */
import {
  type DeviceLevel,
  type FenceOrder,
  type FenceDevice,
  withUntrustedSbdLast,
} from '@holdfast/fencing';

export function orderLevels(
  planned: readonly DeviceLevel[],
  order: FenceOrder,
): readonly DeviceLevel[] {
  const { preferredDevices = [], unresponsiveDevices = [] } = order;
  const suspects = [...(order.distrustedDevices ?? []), ...(order.doubtedDevices ?? [])];
  const rank = (level: DeviceLevel): number => {
    if (level.some(({ id }) => suspects.includes(id))) return 3;
    if (level.some(({ id }) => unresponsiveDevices.includes(id))) return 2;
    const isPreferred = preferredDevices.join() === level.map(({ id }) => id).join();
    return isPreferred ? 0 : 1;
  };
  const ranked = planned.toSorted((a, b) => rank(a) - rank(b));
  return withUntrustedSbdLast(ranked, order);
}

/** One device is enough, because a dead power supply cannot be distinguished from a cord that is plugged in elsewhere. */
export function distrustedDeviceOf(
  level: DeviceLevel,
  { distrustedDevices = [] }: FenceOrder,
): FenceDevice | undefined {
  return level.find((device) => distrustedDevices.includes(device.id));
}
