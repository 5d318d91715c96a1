/** Reorders a target's fencing levels according to what its power devices have reported since it fell silent. */
import { type DeviceLevel, type FenceOrder, isSbdFenceDevice } from '@holdfast/fencing';

export type OrderedLevels = {
  readonly levels: readonly DeviceLevel[];
  /** The levels that were configured to be tried before the one that is now first. */
  readonly bypassed: readonly DeviceLevel[];
};

export function orderLevels(planned: readonly DeviceLevel[], order: FenceOrder): OrderedLevels {
  const { preferredDevices = [], unresponsiveDevices = [], isSbdLast } = order;
  const rank = (level: DeviceLevel): number => {
    if (isSbdLast === true && level.some(isSbdFenceDevice)) return 3;
    if (level.some(({ id }) => unresponsiveDevices.includes(id))) return 2;
    const isPreferred = preferredDevices.join() === level.map(({ id }) => id).join();
    return isPreferred ? 0 : 1;
  };
  const levels = planned.toSorted((a, b) => rank(a) - rank(b));
  const first = planned.findIndex((level) => level === levels[0]);
  return { levels, bypassed: planned.slice(0, Math.max(0, first)) };
}
