/** Finds an incident's outages in the record, so that its messages give the same figures as `crm status outages`. */
import type { ServiceRecord } from '@holdfast/ipc';
import { type Incident, WAIT_MS } from './incident.ts';

export type RecordedOutage = {
  readonly service: string;
  /** The total, if the service was down several times. */
  readonly downMs: number;
  readonly isOpen: boolean;
  readonly cause: string;
};

/**
 * Returns the services that were down when the incident began, or while its own findings said so. A short outage may
 * have ended before any finding was seen. The longest is first.
 */
export function recordedOutages(
  { beganAtMs, isDown, switchedAtMs, outage }: Incident,
  records: readonly ServiceRecord[],
  nowMs: number,
): readonly RecordedOutage[] {
  const lastDownMs = isDown ? nowMs : switchedAtMs;
  const untilMs = Math.max(beganAtMs + WAIT_MS.urgent, outage === undefined ? 0 : lastDownMs);
  return records
    .flatMap(({ service, outages }) => {
      const own = outages.filter(
        (each) =>
          each.state === 'down' &&
          each.beganAtMs <= untilMs &&
          (each.endedAtMs ?? nowMs) >= beganAtMs - WAIT_MS.stuck,
      );
      const downMs = own.reduce((sum, each) => sum + (each.endedAtMs ?? nowMs) - each.beganAtMs, 0);
      const { cause } = own.at(-1) ?? {};
      const isOpen = own.some(({ endedAtMs }) => endedAtMs === null);
      return cause === undefined ? [] : { service, downMs, isOpen, cause };
    })
    .sort((a, b) => b.downMs - a.downMs);
}
