/**
 * Protects a rejoined node in rings that cannot use the witness rule because a member is running 0.1.0 or 0.2.0.
 *
 * Such a ring copies "X is down" from the winning replica, so a replica that has seen X rejoin must win. Three
 * measures make that likely: the snapshot and the term are sent with safe delivery, a tie between equal terms goes to
 * the later ring, and the DC waits for the term to be written to the members' disks (`dc/term-wait.ts`). No other ring
 * needs these measures.
 */
import type { ClusterCommand, ViewOffer } from '../commands.ts';
import { type ControllerState, hasOtherMembers } from '../state.ts';
import { hasMemberBefore } from '../releases.ts';

export function isSafeForOlderMembers(state: ControllerState, { kind }: ClusterCommand): boolean {
  if (!hasMemberBefore(state, '0.3.0')) return false;
  return kind === 'snapshot' || (kind === 'begin-term' && hasOtherMembers(state));
}

/** Returns the tie-breaker field of the offer. Version 0.1.0 ignores it, so rings with such members omit it. */
export function termRingOffer(state: ControllerState): Pick<ViewOffer, 'termRingSeq'> {
  const isCounted = hasMemberBefore(state, '0.3.0') && !hasMemberBefore(state, '0.2.0');
  return isCounted ? { termRingSeq: state.replica.termRingSeq } : {};
}
