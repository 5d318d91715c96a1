/** Pure functions for vote arithmetic (T5.10–T5.14). */
import type { NodeId } from '@holdfast/base';
import type { QuorumDeviceVote } from './orders.ts';
import type { QuorateMembership, QuorumConfig, QuorumMember } from './protocol.ts';

/** Returns the total votes of these nodes. A node that is not configured has none. */
export function sumVotes(config: QuorumConfig, members: Iterable<NodeId>): number {
  let total = 0;
  for (const id of members) total += config.votes.get(id) ?? 0;
  return total;
}

/**
 * Returns the total votes of the members. Each member's self-reported votes are used, so that all members get the
 * same result (T9.26).
 */
export function memberVotes(members: readonly QuorumMember[]): number {
  return members.reduce((sum, { info }) => sum + info.votes, 0);
}

/**
 * Returns true if this partition has the device's vote.
 *
 * The device votes yes for at most one partition, and may send that vote to any or all of its members (T9.33). A
 * single yes vote is sufficient, so that a member without its own client reaches the same count (S118). A single no
 * vote overrides it, because the device sends its no vote before it votes yes for another partition.
 */
export function hasQuorumDeviceVote(casts: ReadonlyMap<NodeId, QuorumDeviceVote>): boolean {
  const said = [...casts.values()];
  return said.includes('yes') && !said.includes('no');
}

/**
 * Returns the votes required for quorum: more than half of the expected or present votes, so that two disjoint
 * partitions can never both be quorate.
 */
export function votesNeeded(config: QuorumConfig, expectedVotes: number, total: number): number {
  if (config.twoNode && total <= 2) return 1;
  return Math.max(Math.floor(expectedVotes / 2), Math.floor(total / 2)) + 1;
}

/**
 * Returns the expected votes for a new membership. Previously quorate members take precedence (T5.25). Otherwise the
 * highest value, which is the most conservative, is used.
 */
export function agreedExpectedVotes(
  config: QuorumConfig,
  members: readonly QuorumMember[],
  seen: number,
): number {
  const quorate = members.filter(({ info }) => info.isQuorate);
  const asked = quorate.length > 0 ? quorate : members;
  const most = Math.max(0, ...asked.map(({ info }) => info.expectedVotes));
  return Math.max(most === 0 ? config.expectedVotes : most, seen);
}

/** Returns the most recent quorate membership known to any member. */
export function latestQuorateMembership(
  members: readonly QuorumMember[],
): QuorateMembership | undefined {
  let latest: QuorateMembership | undefined;
  for (const { info } of members) {
    if (info.epoch !== undefined && (latest === undefined || info.epoch.ringSeq > latest.ringSeq)) {
      latest = info.epoch;
    }
  }
  return latest;
}

type Counts = {
  readonly total: number;
  readonly expectedVotes: number;
  readonly needed: number;
};

/**
 * Returns true if this partition wins a split although it has no majority.
 *
 * The partition must descend from the most recent quorate membership and contain that membership's tie-breaker node.
 * All partitions base this decision on shared information, so no two of them can both win (T5.33).
 *
 * The partition must hold exactly half of the expected votes. If the number of expected votes is odd, the partition
 * must hold half of them rounded down (T5.14), and all of its members must have been in that membership (see
 * `couldOthersWinTie` for the other side). None of its members may be newly started, because such a member may have
 * forgotten the epoch that determines the winner.
 */
export function winsTie(
  config: QuorumConfig,
  members: readonly QuorumMember[],
  { total, expectedVotes, needed }: Counts,
): boolean {
  const epoch = latestQuorateMembership(members);
  if (epoch === undefined) return false;
  if (members.some(({ info }) => info.epoch === undefined)) return false;
  if (epoch.members.length - members.length >= needed) return false;
  const present = new Set(members.map(({ id }) => id));
  if (total * 2 !== expectedVotes) {
    if (total * 2 + 1 !== expectedVotes || !mayBreakOddTies(config)) return false;
    if ([...present].some((id) => !epoch.members.includes(id))) return false;
  }
  const breaker = tieBreakerOf(config, epoch);
  return breaker !== undefined && present.has(breaker);
}

/**
 * Returns true if the other nodes might be quorate without a majority by winning an odd tie. In that case, this
 * partition must not be quorate even if it has a majority. The winner is the partition that has the tie-breaker node
 * of the last quorate membership and half of the votes, rounded down.
 */
export function couldOthersWinTie(
  config: QuorumConfig,
  members: readonly QuorumMember[],
  { expectedVotes }: Pick<Counts, 'expectedVotes'>,
): boolean {
  const epoch = latestQuorateMembership(members);
  if (epoch === undefined || expectedVotes % 2 === 0 || !mayBreakOddTies(config)) return false;
  const half = (expectedVotes - 1) / 2;
  const others = epoch.members.filter((id) => !members.some((member) => member.id === id));
  if (others.length < half || epoch.members.length - half >= half + 1) return false;
  const breaker = tieBreakerOf(config, epoch);
  return breaker !== undefined && others.includes(breaker);
}

/**
 * Returns true if a tie-breaker may decide odd ties. This requires wait_for_all, as the compatibility matrix specifies (T5.41),
 * and exactly one vote per node.
 */
function mayBreakOddTies(config: QuorumConfig): boolean {
  const isEqual = [...config.votes.values()].every((votes) => votes === 1);
  return config.waitForAll && isEqual;
}

function tieBreakerOf(
  { autoTieBreaker }: QuorumConfig,
  { members }: QuorateMembership,
): NodeId | undefined {
  if (autoTieBreaker === undefined) return undefined;
  switch (autoTieBreaker.kind) {
    case 'lowest':
      return members.reduce((a, b) => (b < a ? b : a));
    case 'highest':
      return members.reduce((a, b) => (b > a ? b : a));
    case 'list':
      return autoTieBreaker.nodes.find((id) => members.includes(id));
  }
}

/**
 * Returns true if the members that stayed are quorate without the help of returning nodes.
 *
 * This matters wherever less than half of the nodes can be quorate: after the expected votes have been lowered, and
 * after an odd tie. Nodes may then join a quorate partition, but their votes must not be what makes it quorate, because
 * they may have left another partition that continues without them. For the same reason, a node that has hung since an
 * earlier membership cannot pass its quorum on.
 */
export function hasQuorumWithoutNewcomers(
  config: QuorumConfig,
  members: readonly QuorumMember[],
): boolean {
  const quorate = members.filter(({ info }) => info.isQuorate);
  const nodeVotes = sumVotes(config, config.votes.keys());
  if (config.twoNode || quorate.length === 0 || memberVotes(members) >= nodeVotes) return true;
  const expectedVotes = Math.max(...quorate.map(({ info }) => info.expectedVotes));
  const isWaitNeeded = config.waitForAll && dependsOnQuorateMemberships(config);
  if (expectedVotes >= nodeVotes && !isWaitNeeded) return true;
  const { ringSeq } = latestQuorateMembership(members) ?? {};
  const stayed = quorate.filter(({ info }) => info.epoch?.ringSeq === ringSeq);
  const total = memberVotes(stayed);
  const needed = votesNeeded(config, expectedVotes, total);
  return total >= needed || winsTie(config, stayed, { total, expectedVotes, needed });
}

/**
 * Returns true if quorum depends on earlier quorate memberships, which is not the case with a simple majority or
 * two_node.
 */
export function dependsOnQuorateMemberships(rules: QuorumConfig): boolean {
  const { autoTieBreaker, lastManStanding, downscale, twoNode } = rules;
  return !twoNode && (autoTieBreaker ?? lastManStanding ?? downscale) !== undefined;
}
