/** Passes a fencing operation to the local fencer. */
import { milliseconds } from '@holdfast/base';
import type { FenceHistoryEntry } from '../commands.ts';
import type { ControllerState } from '../state.ts';
import { emitEffect } from '../emit-effects.ts';
import { resumptionDelayMs } from '../resume/facts.ts';
import { isInMaintenance } from '../view/departures.ts';
import { retrySlotsAgainst } from './race-delay.ts';
import { sbdAnnouncementOf } from './sbd-announcements.ts';

export function requestLocalFencing(
  state: ControllerState,
  entry: FenceHistoryEntry,
  delayMs: number,
): void {
  const { id, target, action, device, watchdogMs } = entry;
  emitEffect(state, {
    kind: 'fence-request',
    id,
    target,
    action,
    isManual: entry.byHand,
    ...(!entry.byHand &&
      state.replica.departed.includes(target) && {
        staysOffIfOff: true,
        staysOnIfOn: isInMaintenance(state, target),
      }),
    delayMs: milliseconds(entry.byHand ? delayMs : Math.max(delayMs, resumptionDelayMs(state))),
    retrySlots: entry.byHand ? undefined : retrySlotsAgainst(state, target),
    device: device ?? undefined,
    watchdogMs: watchdogMs === null ? undefined : milliseconds(watchdogMs),
    isSbdLast: (sbdAnnouncementOf(state, target)?.watched.length ?? 0) === 0,
  });
}
