/** Uses the voting rules to determine what the nodes outside a partition can do. */
import type { QuorumConfig } from './protocol.ts';
import type { QuorumState } from './state.ts';
import { sumVotes, votesNeeded } from './votes.ts';

export type PartitionRules = {
  /** Whether it is guaranteed that two partitions are never quorate at the same time. */
  readonly isExclusive: boolean;
  /** Whether a partition with less than half of the configured node votes can be quorate. */
  readonly allowsMinority: boolean;
  /** Whether an arbitrator or a tie-breaker can make one half quorate. */
  readonly breaksTies: boolean;
  /** The minimum number of node votes that newly started nodes need to become quorate on their own. */
  readonly coldStartVotes: number;
};

/** Returns the rules that follow from corosync.conf. */
export function configuredPartitionRules(config: QuorumConfig): PartitionRules {
  const total = totalNodeVotes(config);
  const least = leastNodeVotes(config, config.expectedVotes);
  const coldStartVotes = config.waitForAll ? Math.max(1, total) : least;
  const shrunk = leastVotesAfterShrinking(config) ?? least;
  // An arbitrator votes for only one partition, so any other partition must reach quorum with node votes alone.
  const withoutDevice = votesNeeded(config, expectedWithDevice(config, config.expectedVotes), 0);
  const isOddTiePossible = config.autoTieBreaker !== undefined && total % 2 === 1;
  return {
    isExclusive:
      least + withoutDevice > total && (shrunk >= least || shrunk + coldStartVotes > total),
    allowsMinority: canShrink(config) || isOddTiePossible || 2 * least < total,
    breaksTies: (config.device ?? config.autoTieBreaker) !== undefined,
    coldStartVotes,
  };
}

/** Returns the rules of a running node, whose expected votes an operator may have lowered. */
export function currentPartitionRules(state: QuorumState): PartitionRules {
  const { config, highestVotes, expectedVotes } = state;
  const rules = configuredPartitionRules(config);
  const lowered = canShrink(config) ? highestVotes : Math.min(highestVotes, expectedVotes);
  if (lowered >= config.expectedVotes) return rules;
  const total = totalNodeVotes(config);
  const least = Math.max(1, votesNeeded(config, lowered, 0) - (config.device?.votes ?? 0));
  const others = votesNeeded(config, expectedWithDevice(config, config.expectedVotes), 0);
  return {
    ...rules,
    isExclusive: rules.isExclusive && least + others > total,
    allowsMinority: rules.allowsMinority || 2 * least < total,
  };
}

function totalNodeVotes(config: QuorumConfig): number {
  return sumVotes(config, config.votes.keys());
}

function expectedWithDevice(config: QuorumConfig, expectedVotes: number): number {
  return Math.max(expectedVotes, totalNodeVotes(config) + (config.device?.votes ?? 0));
}

/** Returns the minimum number of node votes needed for quorum when the arbitrator's vote is included. */
function leastNodeVotes(config: QuorumConfig, expectedVotes: number): number {
  const { device } = config;
  if (device?.masterWins === true) return 1;
  const needed = votesNeeded(config, expectedWithDevice(config, expectedVotes), 0);
  return Math.max(1, needed - (device?.votes ?? 0));
}

function canShrink({ lastManStanding, downscale }: QuorumConfig): boolean {
  return (lastManStanding ?? downscale) !== undefined;
}

/**
 * Returns the smallest possible quorum after the expected votes have been lowered, or undefined if they are never
 * lowered.
 */
function leastVotesAfterShrinking(config: QuorumConfig): number | undefined {
  if (!canShrink(config)) return undefined;
  if (config.autoTieBreaker !== undefined) return 1;
  const byLoss = config.lastManStanding === undefined ? Infinity : 2;
  return votesNeeded(config, Math.min(byLoss, config.downscale?.floor ?? Infinity), 0);
}
