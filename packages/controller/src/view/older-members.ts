/**
 * Protects a rejoined node in rings that cannot use the witness rule because a member is running 0.1.0 or 0.2.0.
 *
 * Such a ring copies "X is down" from the winning replica, so a replica that has seen X rejoin must win. Three
 * measures make that likely: the snapshot and the term are sent with safe delivery, a tie between equal terms goes to
 * the later ring, and the DC waits for the term to be written to the members' disks (`dc/term-wait.ts`). No other ring
 * needs these measures.
 */
import { TERM_RING_PROTOCOL, WITNESS_PROTOCOL } from '../command-codec.ts';
import type { ClusterCommand, ViewOffer } from '../commands.ts';
import { type ControllerState, hasOtherMembers } from '../state.ts';

export function hasOlderMembers({ protocol }: ControllerState): boolean {
  return protocol < WITNESS_PROTOCOL;
}

export function isSafeForOlderMembers(state: ControllerState, { kind }: ClusterCommand): boolean {
  if (!hasOlderMembers(state)) return false;
  return kind === 'snapshot' || (kind === 'begin-term' && hasOtherMembers(state));
}

/** Returns the tie-breaker field of the offer. Version 0.1.0 ignores it, so rings with such members omit it. */
export function termRingOffer(state: ControllerState): Pick<ViewOffer, 'termRingSeq'> {
  const isCounted = hasOlderMembers(state) && state.protocol >= TERM_RING_PROTOCOL;
  return isCounted ? { termRingSeq: state.replica.termRingSeq } : {};
}
