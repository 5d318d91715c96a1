/** Presents the vote count for status output. */
import type { NodeId } from '@holdfast/base';
import type { QuorumDigests } from './orders.ts';
import type { QuorumConfig, QuorumView } from './protocol.ts';
import { type QuorumState, tallyVotes } from './state.ts';

export function quorumView(state: QuorumState): QuorumView {
  const { config, members, expectedVotes } = state;
  const ids = members.map(({ id }) => id);
  const { total, needed, hasDevice } = tallyVotes(state);
  return {
    quorate: state.isQuorate && state.pendingUntil === undefined,
    totalVotes: total,
    expectedVotes,
    needed,
    flags: flagsOf(state),
    waitingFor: state.isWaiting ? absentVoters(config, ids) : [],
    strangers: strangersOf(state),
    device: config.device && { votes: config.device.votes, isCounted: hasDevice },
  };
}

/** Returns a member's name, such as `hatwo`, or a fallback such as `node-2` if it is not in the file. */
export function memberName({ config }: QuorumState, id: NodeId): string {
  return config.names.get(id) ?? `node-${id}`;
}

/**
 * Returns the sections whose checksums differ. A section that only one side has, such as one from a newer version, is
 * ignored.
 */
export function differingDigests(mine: QuorumDigests, theirs: QuorumDigests): readonly string[] {
  return Object.keys(mine).filter(
    (section) => theirs[section] !== undefined && theirs[section] !== mine[section],
  );
}

function strangersOf({ config, members }: QuorumState): QuorumView['strangers'] {
  return members
    .map(({ id, info }) => ({ id, sections: differingDigests(config.digests, info.digests) }))
    .filter(({ id, sections }) => id !== config.self && sections.length > 0);
}

/** Returns the absent nodes to wait for, excluding this node and nodes without votes. */
function absentVoters(config: QuorumConfig, present: readonly NodeId[]): readonly NodeId[] {
  const voters = [...config.votes].filter(([, votes]) => votes > 0).map(([id]) => id);
  const others = voters.filter((id) => id !== config.self && !present.includes(id));
  return others.sort((a, b) => a - b);
}

function flagsOf({ config, isQuorate }: QuorumState): readonly string[] {
  const flags: readonly (readonly [string, boolean])[] = [
    ['2Node', config.twoNode],
    ['Quorate', isQuorate],
    ['WaitForAll', config.waitForAll],
    ['LastManStanding', config.lastManStanding !== undefined],
    ['AutoTieBreaker', config.autoTieBreaker !== undefined],
    ['AllowDownscale', config.downscale !== undefined],
    ['Qdevice', config.device !== undefined],
  ];
  return flags.filter(([, on]) => on).map(([flag]) => flag);
}
