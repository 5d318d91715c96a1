/**
 * Computes when an unconfirmed change is rolled back. Because clocks may differ, each member measures the time from
 * when the change was committed. A member that joins later is told the remaining time. The wall clock counts only if
 * every member has restarted since.
 */
import { instant, type Instant, instantAfter, milliseconds } from '@holdfast/base';
import type { ControllerState } from '../state.ts';
import { unconfirmedUntilMs } from '../store/unconfirmed-commits.ts';
import type { PendingProposal } from '../view/view-state.ts';

/** Starts the confirmation timer. Call this once the proposals are committed. */
export function noteConfirmationTime(
  state: ControllerState,
  proposals: readonly PendingProposal[],
  now: Instant,
): void {
  const untilMs = unconfirmedUntilMs(state.store.root);
  if (untilMs === undefined) return;
  // The deadline of a rejected proposal was never written to the configuration, so such a proposal does not match.
  const latest = proposals.findLast(({ proposal }) => proposal.confirmUntilMs === untilMs);
  const withinMs = latest?.proposal.confirmWithinMs;
  if (withinMs === undefined) return;
  state.unconfirmed = { untilMs, dueAt: instantAfter(now, milliseconds(withinMs)) };
}

/**
 * Returns the local deadline for a confirmation. `untilMs` is the deadline in the configuration, according to the
 * clock of the node that received the request.
 */
export function confirmationDueAt(
  { unconfirmed, wallOffsetMs }: ControllerState,
  untilMs: number,
): Instant {
  return unconfirmed?.untilMs === untilMs ? unconfirmed.dueAt : instant(untilMs - wallOffsetMs);
}
