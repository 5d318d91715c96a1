/** Whether this partition has quorum, as far as the controller knows. */
import type { QuorumReading } from './inputs-and-effects.ts';

export type QuorumStatus =
  | { readonly kind: 'quorate' | 'inquorate'; readonly count: QuorumReading }
  /**
   * The votes of the current ring have not been counted, because the members are still agreeing on the view or are
   * waiting for the arbitrator. There is no DC in the meantime.
   */
  | { readonly kind: 'pending'; readonly previous: QuorumReading };

export function countedQuorum(count: QuorumReading): QuorumStatus {
  return { kind: count.quorate ? 'quorate' : 'inquorate', count };
}

/** While quorum is pending, the result describes an earlier view. A decision that relies on it must say why it may. */
export function lastVoteCount(quorum: QuorumStatus): QuorumReading {
  return quorum.kind === 'pending' ? quorum.previous : quorum.count;
}
