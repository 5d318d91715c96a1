/** Injected arbitrator bugs. Each violates an invariant, and a check must detect it. */
import type { QdeviceMessage } from '@holdfast/qdevice';

/**
 * `double-vote`: both halves receive the vote.
 * `old-ring-vote`: a vote carries over to the next ring.
 * `forgotten-votes`: the arbitrator forgets all granted votes when it restarts.
 */
export const PLANTED_VOTES = ['double-vote', 'old-ring-vote', 'forgotten-votes'] as const;

export type PlantedVotes = (typeof PLANTED_VOTES)[number] | undefined;

export function plantVote(plant: PlantedVotes, message: QdeviceMessage): QdeviceMessage {
  return plant === 'double-vote' && message.kind === 'vote-info'
    ? { ...message, vote: 'ack' }
    : message;
}
