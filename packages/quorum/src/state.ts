/** The state of the quorum state machine and the vote count derived from it. */
import type { Instant, NodeId } from '@holdfast/base';
import type { QuorumDeviceVote, VotingOrder } from './orders.ts';
import type {
  QuorateMembership,
  QuorumAsk,
  QuorumConfig,
  QuorumInfo,
  QuorumMember,
  QuorumRecord,
} from './protocol.ts';
import {
  hasQuorumDeviceVote,
  couldOthersWinTie,
  hasQuorumWithoutNewcomers,
  latestQuorateMembership,
  memberVotes,
  votesNeeded,
  sumVotes,
  winsTie,
} from './votes.ts';

export type QuorumState = {
  config: QuorumConfig;
  ringSeq: number;
  members: readonly QuorumMember[];
  expectedVotes: number;
  /** The highest expected votes so far. Stored on disk. */
  highestVotes: number;
  isQuorate: boolean;
  /** Whether wait_for_all is armed. It is armed at every start and again whenever quorum is lost (T5.31). */
  isWaiting: boolean;
  allSeen: boolean;
  epoch: QuorateMembership | undefined;
  /** Whether an operator's request overrides the remembered state until the next membership. */
  isOverridden: boolean;
  /** The time at which last_man_standing will lower the expected votes to the total votes of the remaining members. */
  shrinkAt: Instant | undefined;
  /** The deadline for the device's response. Set only while the membership's votes have not been counted yet. */
  pendingUntil: Instant | undefined;
  /** The device's vote as reported by each member of this ring. */
  readonly casts: Map<NodeId, QuorumDeviceVote>;
  /** The last vote from this node's own device client, and its expiration time. */
  heard: { readonly cast: QuorumDeviceVote | 'waiting'; readonly staleAt: Instant } | undefined;
  /** The vote that this node last multicast in this ring, or undefined if none. */
  passedOn: QuorumDeviceVote | undefined;
  /** Members that have announced that they are leaving but are still in the ring. */
  readonly leavers: Set<NodeId>;
  /** Local requests whose orders have not been delivered yet. */
  readonly asks: Map<string, QuorumAsk['kind']>;
  reload: QuorumReload | undefined;
};

type RereadOrder = Extract<VotingOrder, { kind: 'reread' }>;

/** A reload in progress. All members reread their files and apply them only if all files are usable and identical. */
export type QuorumReload = {
  /** Identifies the reload by the requesting node and its request ID. */
  readonly of: string;
  readonly from: NodeId;
  readonly ask: string;
  readonly readings: Map<NodeId, RereadOrder>;

  staged: QuorumConfig | undefined;
};

/** Creates the state of a newly started daemon. No node counts as seen yet, regardless of `record`. */
export function quorum(config: QuorumConfig, record: QuorumRecord | undefined): QuorumState {
  const expectedVotes = Math.max(config.expectedVotes, rememberedVotes(config, record));
  return {
    config,
    ringSeq: 0,
    members: [],
    expectedVotes,
    highestVotes: expectedVotes,
    isQuorate: false,
    isWaiting: config.waitForAll,
    allSeen: false,
    epoch: undefined,
    isOverridden: false,
    shrinkAt: undefined,
    pendingUntil: undefined,
    casts: new Map(),
    heard: undefined,
    passedOn: undefined,
    leavers: new Set(),
    asks: new Map(),
    reload: undefined,
  };
}

/**
 * Returns the expected votes remembered from before the restart. Unless expected votes are tracked, they are capped
 * at the votes in the current file, so that the cluster does not wait for a node that was removed.
 */
function rememberedVotes(config: QuorumConfig, record: QuorumRecord | undefined): number {
  const remembered = record?.expectedVotes ?? 0;
  if (config.tracksExpectedVotes) return remembered;
  return Math.min(remembered, sumVotes(config, config.votes.keys()) + (config.device?.votes ?? 0));
}

/**
 * Returns the information that this node contributes to the next membership. A reduction of the expected votes is
 * ignored once quorum is lost, because the quorate partition may have grown again in the meantime.
 */
export function quorumInfo(state: QuorumState): QuorumInfo {
  const { config, isQuorate, isWaiting, epoch } = state;
  const expectedVotes = isQuorate
    ? state.expectedVotes
    : Math.max(state.expectedVotes, config.expectedVotes);
  const votes = config.votes.get(config.self) ?? 0;
  const hasDevice = state.heard !== undefined;
  return { isQuorate, isWaiting, expectedVotes, epoch, votes, hasDevice, digests: config.digests };
}

type Tally = {
  /** The votes in this partition: those of the members, plus the device's if it votes for this partition. */
  readonly total: number;
  /** The votes that are known to exist, including the device's whether or not it votes for this partition (T5.11). */
  readonly seen: number;
  readonly needed: number;
  readonly hasDevice: boolean;
};

export function tallyVotes(state: QuorumState): Tally {
  const { config, members, expectedVotes } = state;
  const nodes = memberVotes(members);
  const deviceVotes = config.device?.votes ?? 0;
  const hasDevice = config.device !== undefined && hasQuorumDeviceVote(state.casts);
  const total = hasDevice ? nodes + deviceVotes : nodes;
  const seen = members.length === 0 ? 0 : nodes + deviceVotes;
  return { total, seen, needed: votesNeeded(config, expectedVotes, total), hasDevice };
}

/**
 * Recounts the votes of the current membership. Sets `isQuorate`, records the epoch, and arms wait_for_all if the
 * partition is not quorate (T5.12).
 */
export function recountVotes(state: QuorumState): void {
  const { config, members, isOverridden } = state;
  state.expectedVotes = Math.max(state.expectedVotes, tallyVotes(state).seen);
  state.highestVotes = Math.max(state.highestVotes, state.expectedVotes);
  if (areAllNodesHere(state)) state.isWaiting = false;
  const mayCarryOn = isOverridden || hasQuorumWithoutNewcomers(config, members);
  state.isQuorate = members.length > 0 && hasVotes(state) && mayCarryOn && !state.isWaiting;
  state.epoch = state.isQuorate
    ? { ringSeq: state.ringSeq, members: members.map(({ id }) => id) }
    : latestQuorateMembership(members);
  if (config.waitForAll && !state.isQuorate) state.isWaiting = true;
}

/** Returns true if wait_for_all is all that keeps this partition from being quorate. */
export function isQuorumOnlyWaiting(state: QuorumState): boolean {
  return state.isWaiting && state.pendingUntil === undefined && hasVotes(state);
}

/** Returns true if all nodes are members. There is no need to wait for the device, because it never runs resources. */
function areAllNodesHere({ config, members, expectedVotes }: QuorumState): boolean {
  const { device, votes } = config;
  if (device === undefined) return memberVotes(members) >= expectedVotes;
  // The expected votes may not include the device's votes yet.
  const waited = Math.max(sumVotes(config, votes.keys()), expectedVotes - device.votes);
  return memberVotes(members) >= waited;
}

/** Returns true if this partition was quorate and is now waiting for a reachable device. */
export function isQuorumAwaitingDevice({ isQuorate, pendingUntil }: QuorumState): boolean {
  return isQuorate && pendingUntil !== undefined;
}

/** Returns true if this partition's quorum depends on the device's vote. */
export function doesDeviceDecide(state: QuorumState, expectedVotes: number): boolean {
  const { config, members } = state;
  const nodes = memberVotes(members);
  if (config.device === undefined || nodes >= votesNeeded(config, expectedVotes, nodes))
    return false;
  const total = nodes + config.device.votes;
  return config.device.masterWins || total >= votesNeeded(config, expectedVotes, total);
}

/** Returns true if this node has announced the end of a vote without which its partition is not quorate. */
export function hasGivenUpDeviceVote(state: QuorumState): boolean {
  const { passedOn, members, expectedVotes } = state;
  const isDecisive = passedOn === 'no' || (passedOn === 'none' && members.length === 1);
  return isDecisive && doesDeviceDecide(state, expectedVotes);
}

/**
 * Returns true if the partition has enough votes: by a majority that no other partition can override, by winning a
 * tie, or by the device's vote with `masterWins`.
 */
function hasVotes(state: QuorumState): boolean {
  const { config, members, expectedVotes } = state;
  const { total, needed, hasDevice } = tallyVotes(state);
  if (hasDevice && config.device?.masterWins === true) return true;
  if (total >= needed) return !couldOthersWinTie(config, members, { expectedVotes });
  return winsTie(config, members, { total, expectedVotes, needed });
}
