/** Describes the effective voting rules, which may differ from those written in the file (T5.43). */
import { formatDuration } from '@holdfast/base';
import type { EffectiveQuorumConf } from './effective-quorum.ts';
import type { ConfNode } from './model.ts';

/** Returns one sentence for each active rule. */
export function describeCorosyncQuorumRules(
  nodes: readonly ConfNode[],
  quorum: Omit<EffectiveQuorumConf, 'self'>,
): readonly string[] {
  const { twoNode, waitForAll, lastManStanding, downscale } = quorum;
  const votes = nodes.map((node) => `${node.name} ${node.votes}`).join(', ');
  const total = nodes.reduce((sum, node) => sum + node.votes, quorum.device?.votes ?? 0);
  const expectedVotes = Math.max(quorum.expectedVotes, total);
  const needed = twoNode ? 1 : Math.floor(expectedVotes / 2) + 1;
  return [
    `votes: ${votes}; ${expectedVotes} expected, ${needed} needed for quorum`,
    ...(twoNode
      ? ['two_node: one node is enough for quorum, and fencing decides which node survives a split']
      : []),
    ...(waitForAll
      ? ['wait_for_all: after startup, no quorum until all nodes have been seen together']
      : []),
    ...(lastManStanding === undefined
      ? []
      : [
          `last_man_standing: ${formatDuration(lastManStanding.windowMs)} after a node is lost, expected votes drop to the total of the remaining nodes' votes`,
        ]),
    ...tieBreakerRules(quorum),
    ...(downscale === undefined
      ? []
      : [
          `allow_downscale: a clean shutdown lowers expected votes, to a minimum of ${downscale.floor}`,
        ]),
    ...(quorum.tracksExpectedVotes
      ? ['expected_votes_tracking: the highest value of expected votes persists across restarts']
      : []),
    ...deviceRules(quorum),
  ];
}

function tieBreakerRules({ autoTieBreaker }: Omit<EffectiveQuorumConf, 'self'>): readonly string[] {
  if (autoTieBreaker === undefined) return [];
  const who =
    autoTieBreaker.kind === 'list'
      ? `the first of the nodes ${autoTieBreaker.nodes.join(', ')}`
      : `the ${autoTieBreaker.kind} node ID`;
  return [`auto_tie_breaker: in an even split, the partition with ${who} keeps quorum`];
}

function deviceRules({ device }: Omit<EffectiveQuorumConf, 'self'>): readonly string[] {
  if (device === undefined) return [];
  const wins = device.masterWins ? '; the partition that receives them has quorum' : '';
  return [
    `device: ${device.votes} ${device.votes === 1 ? 'vote' : 'votes'}, cast for at most one partition${wins}`,
  ];
}
