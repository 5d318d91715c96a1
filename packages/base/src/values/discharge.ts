/** The waits after an outlet has been switched off, which the fencer and the fence agents share. */

export const DEFAULT_DISCHARGE_MS = 3000;

/** A drill needs this long to see that its target has stopped responding, so it could not verify a shorter time. */
export const DISCHARGE_MS_MIN = 1000;

export type OutletTimes = {
  /** The time for which a machine may keep running on the energy in its power supply. */
  readonly dischargeMs: number;
  /** The shortest time until "on". Standby power lasts longer, and a machine may not restart unless it has lost that too. */
  readonly offMs: number;
};

/** Returns the waits for a `discharge_time`. Zero declares that there is no power supply behind the switch. */
export function outletTimes(configuredMs: number): OutletTimes {
  if (configuredMs === 0) return { dischargeMs: 0, offMs: 0 };
  return {
    dischargeMs: Math.max(configuredMs, DISCHARGE_MS_MIN),
    offMs: Math.max(configuredMs, DEFAULT_DISCHARGE_MS),
  };
}
