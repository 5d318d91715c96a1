/** Decides when an incident is reported. */
import type { IncidentEvent } from '@holdfast/alerts';
import {
  calmMs,
  hasPassed,
  inherit,
  isFlapping,
  isFlappingNewsDue,
  isFlickering,
  isRelapseOf,
  noteMessage,
  type Recurrence,
} from './flapping.ts';
import { type Incident, outageMsOf, RANK, WAIT_MS } from './incident.ts';

type Phase = IncidentEvent['phase'];

type Moment = {
  readonly recurrence: Recurrence;
  /** The recurrences of the incidents that have ended, the latest first. */
  readonly earlier: readonly Recurrence[];
  /** Whether one of the incident's present findings raises an alarm. */
  readonly isAlarming: boolean;
  readonly nowMs: number;
};

/** Returns the phase of the message that is due, and records that message. */
export function takeDueMessage(incident: Incident, moment: Moment): Phase | undefined {
  const { recurrence, earlier, nowMs } = moment;
  const phase = duePhase(incident, moment);
  if (phase === undefined) return undefined;
  const isFirst = incident.reported === 'nothing';
  const previous = isFirst ? earlier.find((each) => isRelapseOf(recurrence, each)) : undefined;
  if (previous !== undefined) inherit(recurrence, previous, nowMs);
  noteMessage(recurrence, nowMs);
  const staysOpen = isFlapping(recurrence);
  incident.reported = incident.isDown ? 'down' : 'served';
  incident.isStuckReported =
    incident.stuckAtMs !== undefined || (staysOpen && incident.isStuckReported === true);
  for (const entry of incident.entries) entry.isReported = true;
  return isFirst && staysOpen ? 'began' : phase;
}

function duePhase(incident: Incident, moment: Moment): Phase | undefined {
  const { recurrence, nowMs } = moment;
  if (incident.reported === 'nothing') return firstPhase(incident, moment);
  if (isFlapping(recurrence)) return flappingPhase(incident, moment);
  return isFlickering(recurrence) ? 'updated' : ordinaryPhase(incident, nowMs);
}

/** A problem that is already over gets one message, because the first and the last would say the same. */
function firstPhase(incident: Incident, { isAlarming, nowMs }: Moment): Phase | undefined {
  if (!hasBegun(incident, nowMs)) return undefined;
  if (incident.entries.length === 0) return 'ended';
  const isEnding = incident.entries.every(
    ({ goneAtMs }) => goneAtMs !== null && !hasPassed(WAIT_MS.gone, goneAtMs, nowMs),
  );
  if (isEnding) return undefined;
  return isAlarming || hasPassed(WAIT_MS.settled, incident.beganAtMs, nowMs) ? 'began' : undefined;
}

function flappingPhase(incident: Incident, { recurrence, nowMs }: Moment): Phase | undefined {
  if (!hasPassed(calmMs(recurrence), recurrence.changedAtMs, nowMs))
    return isNewlyStuck(incident, nowMs) || isFlappingNewsDue(recurrence, nowMs)
      ? 'updated'
      : undefined;
  recurrence.waitMs = null;
  if (incident.entries.length === 0) return 'ended';
  const isTold = Object.values(recurrence.spells).every(
    ({ sinceMs, isReported }) => sinceMs === null || isReported,
  );
  return isTold && recurrence.changedAtMs <= recurrence.sentAtMs ? undefined : 'updated';
}

function ordinaryPhase(incident: Incident, nowMs: number): Phase | undefined {
  if (incident.entries.length === 0) return 'ended';
  return isNewlyStuck(incident, nowMs) || isLastMessageWrong(incident, nowMs)
    ? 'updated'
    : undefined;
}

function isNewlyStuck({ stuckAtMs, isStuckReported }: Incident, nowMs: number): boolean {
  return isStuckReported !== true && hasPassed(WAIT_MS.stuck, stuckAtMs ?? nowMs, nowMs);
}

function hasBegun(incident: Incident, nowMs: number): boolean {
  const { beganAtMs, cause, entries } = incident;
  if (cause.rank === RANK.failure) return hasPassed(WAIT_MS.urgent, beganAtMs, nowMs);
  if (outageMsOf(incident, nowMs) >= WAIT_MS.urgent) return true;
  return (
    entries.some(({ goneAtMs }) => goneAtMs === null) && hasPassed(WAIT_MS.other, beganAtMs, nowMs)
  );
}

/** Good news waits longer, because the incident may end in the meantime. */
function isLastMessageWrong(
  { reported, entries, isDown, switchedAtMs, changedAtMs }: Incident,
  nowMs: number,
): boolean {
  if (entries.every(({ goneAtMs }) => goneAtMs !== null)) return false;
  if (isDown !== (reported === 'down'))
    return hasPassed(isDown ? WAIT_MS.urgent : WAIT_MS.settled, switchedAtMs, nowMs);
  const hasLostNode = entries.some(
    ({ key, isReported }) => !isReported && key.startsWith('member-offline '),
  );
  if (hasLostNode && !isDown) return true;
  return (
    !entries.some(({ isReported }) => isReported) && hasPassed(WAIT_MS.settled, changedAtMs, nowMs)
  );
}
