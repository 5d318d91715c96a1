/** The invariants of the quorum state machine. The votes are recounted here without the functions that decide. */
import { InvariantError, type NodeId } from '@holdfast/base';
import type { QuorumState } from './state.ts';

/** Checks the invariants that no peer, file or operator can violate. The daemon runs this check after every step. */
export function checkQuorumRuntimeInvariants(state: QuorumState): void {
  const { isQuorate, isWaiting, pendingUntil, epoch, ringSeq, expectedVotes } = state;
  if (!isQuorate) return;
  if (isWaiting)
    throw new InvariantError(`a quorate partition does not wait for all nodes: ring ${ringSeq}`);
  // While the device's vote is pending, `isQuorate` describes the previous ring and is not reported.
  if (pendingUntil !== undefined) return;
  if (epoch?.ringSeq !== ringSeq)
    throw new InvariantError(
      `quorum is based on a count in the current ring: counted in ring ${epoch?.ringSeq ?? 'none'}, now in ring ${ringSeq}`,
    );
  if (!isQuorateWithoutTie(state) && !isTie(state))
    throw new InvariantError(
      `a quorate partition has enough votes under the configured rules: ${presentVotes(state)} of ${expectedVotes}`,
    );
}

/** Checks all invariants of the quorum state machine. */
export function checkQuorumInvariants(state: QuorumState): void {
  checkQuorumRuntimeInvariants(state);
  checkVoters(state);
  const { config, isQuorate, isWaiting, pendingUntil, expectedVotes, highestVotes } = state;
  if (expectedVotes > highestVotes)
    throw new InvariantError(
      `the stored votes are at least the expected votes: ${highestVotes} stored, ${expectedVotes} expected`,
    );
  if (pendingUntil !== undefined) return;
  if (config.waitForAll && !isQuorate && !isWaiting)
    throw new InvariantError(
      `wait_for_all is armed in a partition without quorum: ring ${state.ringSeq}`,
    );
  let staying = 0;
  for (const { id, info } of state.members) if (!state.leavers.has(id)) staying += info.votes;
  if (staying > expectedVotes)
    throw new InvariantError(
      `the votes of all remaining members are expected: ${staying} present, ${expectedVotes} expected`,
    );
  if (isQuorate && !isQuorateWithoutTie(state)) checkTieBreaker(state);
}

function checkVoters(state: QuorumState): void {
  const { config, members, casts } = state;
  let previous = 0;
  for (const { id } of members) {
    if (id <= previous)
      throw new InvariantError(`each member is counted once, in order: ${id} after ${previous}`);
    previous = id;
  }
  if (members.length > 0 && !isMember(state, config.self))
    throw new InvariantError(`this node is a member of its own partition: node ${config.self}`);
  for (const id of casts.keys())
    if (!isMember(state, id))
      throw new InvariantError(`only members report the device's vote: node ${id}`);
}

/** T9.31: the two sides of a split agree on the tie-breaker node, so only one of them can contain it. */
function checkTieBreaker(state: QuorumState): void {
  let last: QuorumState['epoch'];
  for (const { info } of state.members)
    if (info.epoch !== undefined && info.epoch.ringSeq > (last?.ringSeq ?? -1)) last = info.epoch;
  const breaker = last && tieBreaker(state, last.members);
  if (breaker === undefined || !isMember(state, breaker))
    throw new InvariantError(
      `a partition wins a tie only if it contains the tie-breaker node: node ${breaker ?? 'none'}`,
    );
}

function tieBreaker({ config }: QuorumState, nodes: readonly NodeId[]): number | undefined {
  const rule = config.autoTieBreaker;
  if (rule?.kind === 'list') return rule.nodes.find((id) => nodes.includes(id));
  return rule?.kind === 'highest' ? Math.max(...nodes) : Math.min(...nodes);
}

function isMember({ members }: QuorumState, node: number): boolean {
  for (const { id } of members) if (id === node) return true;
  return false;
}

/** T9.27: returns true if the partition has a majority, or if `two_node` or `master_wins` replaces the majority. */
function isQuorateWithoutTie(state: QuorumState): boolean {
  const { twoNode, device } = state.config;
  const votes = presentVotes(state);
  if (2 * votes > state.expectedVotes || (twoNode && votes > 0)) return true;
  return device?.masterWins === true && hasDeviceVote(state);
}

function isTie(state: QuorumState): boolean {
  const { config, expectedVotes } = state;
  return config.autoTieBreaker !== undefined && 2 * presentVotes(state) + 1 >= expectedVotes;
}

function presentVotes(state: QuorumState): number {
  const { device } = state.config;
  let votes = device !== undefined && hasDeviceVote(state) ? device.votes : 0;
  for (const { info } of state.members) votes += info.votes;
  return votes;
}

function hasDeviceVote({ casts }: QuorumState): boolean {
  let isGranted = false;
  for (const cast of casts.values()) {
    if (cast === 'no') return false;
    isGranted ||= cast === 'yes';
  }
  return isGranted;
}
