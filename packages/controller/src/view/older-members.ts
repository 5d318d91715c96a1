/**
 * Protection of a returned node in rings that cannot use the witness rule, because a member runs 0.1.0 or 0.2.0.
 *
 * Such a ring copies "X is down" from the winning replica, so a replica that has seen X return must win. Three
 * measures make that likely: the snapshot and the term are safe messages, a tie between equal terms goes to the later
 * ring, and the DC waits for the term to reach the disks (`dc/term-wait.ts`). No other ring needs them.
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

/** Returns the tie-breaker of the offer. Members of 0.1.0 do not count it, so their rings omit it. */
export function termRingOffer(state: ControllerState): Pick<ViewOffer, 'termRingSeq'> {
  const isCounted = hasOlderMembers(state) && state.protocol >= TERM_RING_PROTOCOL;
  return isCounted ? { termRingSeq: state.replica.termRingSeq } : {};
}
