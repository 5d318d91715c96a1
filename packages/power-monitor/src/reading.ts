/** A device's response to a status query. */
import type { Instant } from '@holdfast/base';

export type PowerReading = {
  readonly sentAt: Instant;
  readonly receivedAt: Instant;
  /** Whether every plug is switched off. */
  readonly isOff: boolean;
  /** The power that each plug delivers, if all of them are metered. */
  readonly watts: readonly number[] | undefined;
  /** The time since the device started. */
  readonly uptimeMs: number | undefined;
};

/** Parses the lines that Holdfast's power agents print after the status, such as `Watts: 240,0`. */
export function parsePowerDetails(output: string): Pick<PowerReading, 'watts' | 'uptimeMs'> {
  const uptime = /^Uptime: (\d+) ms$/m.exec(output)?.[1];
  return {
    watts: /^Watts: (\d+(?:,\d+)*)$/m.exec(output)?.[1]?.split(',').map(Number),
    uptimeMs: uptime === undefined ? undefined : Number(uptime),
  };
}

/** Returns true if every plug is off, or if none draws power although each did at the baseline. */
export function showsNoPower(reading: PowerReading, baseline: PowerReading | undefined): boolean {
  if (reading.isOff) return true;
  const didDrawPower = baseline?.watts?.every((watts) => watts > 0) === true;
  return didDrawPower && measuresNoLoad(reading);
}

export function measuresNoLoad(reading: PowerReading | undefined): boolean {
  return reading?.watts?.every((watts) => watts === 0) === true;
}

/** One plug is enough, because an idle power supply cannot be distinguished from a cord that is plugged in elsewhere. */
export function hasUnloadedPlug({ watts }: PowerReading): boolean {
  return watts?.includes(0) === true;
}

/** Allows for devices that count their uptime in whole seconds. */
const UPTIME_RESOLUTION_MS = 1000;

/** Returns whether the device has restarted since the baseline, or undefined if its responses do not tell. */
export function hasRestarted(reading: PowerReading, baseline: PowerReading): boolean | undefined {
  if (baseline.uptimeMs === undefined) return undefined;
  const elapsedMs = reading.sentAt - baseline.receivedAt - UPTIME_RESOLUTION_MS;
  return (reading.uptimeMs ?? -1) < Math.max(baseline.uptimeMs, elapsedMs);
}
