/**
 * Warns if the failure of one node would cost a complete cluster its quorum. The check counts the effective votes.
 * last_man_standing and allow_downscale play no part, because they never lower the expected votes before a failure.
 */
import type { EffectiveQuorumConf } from '../effective-quorum.ts';
import { addWarning, type ConfFindings } from '../fault.ts';
import type { ConfNode, QuorumConf } from '../model.ts';

type Rules = Omit<EffectiveQuorumConf, 'self'>;

export function adviseVoteBalance(
  nodes: readonly ConfNode[],
  { line = 1 }: QuorumConf,
  rules: Rules,
  found: ConfFindings,
): void {
  if (rules.twoNode || nodes.length < 2) return;
  const total = nodes.reduce((sum, { votes }) => sum + votes, rules.device?.votes ?? 0);
  const expected = Math.max(rules.expectedVotes, total);
  const breaker = tieBreakerId(nodes, rules);
  const voters = nodes.filter(({ votes }) => votes > 0).sort((a, b) => b.votes - a.votes);
  const vital = voters.find(({ id, votes }) => {
    const margin = 2 * (total - votes) - expected;
    return margin < 0 || (margin === 0 && (breaker ?? id) === id);
  });
  // A cluster that can never be quorate has its own warning.
  if (vital === undefined || 2 * total <= expected) return;
  if (voters.length === 1 || voters.some(({ votes }) => votes !== vital.votes)) {
    const what = `gives ${vital.name} ${vital.votes} of ${expected} votes: the cluster will lose quorum if that node fails`;
    const place = { line: vital.line, key: 'nodelist.node.quorum_votes' };
    addWarning(found, place, what, 'give every node one vote');
  } else addWarning(found, { line, key: 'quorum' }, ...equalVotesAdvice(vital, rules, total));
}

/** Returns the problem and its fix. With equal votes and no surplus of expected votes, only a pair has this problem. */
function equalVotesAdvice(
  { name, votes }: ConfNode,
  { expectedVotes, autoTieBreaker, device }: Rules,
  total: number,
): readonly [string, string] {
  const who = autoTieBreaker === undefined ? 'any node' : name;
  if (expectedVotes > total) return [`will be lost if ${who} fails`, 'remove expected_votes'];
  if (device !== undefined)
    return [
      `will be lost if ${who} fails, because the device has no votes`,
      'set votes: 1 in the device section',
    ];
  const fix = `${votes === 1 ? '' : 'give each node one vote and '}set two_node: 1`;
  const outcome = 'fails, the other will stop all resources';
  return autoTieBreaker === undefined
    ? [`has two nodes, but two_node is not set: if one node ${outcome}`, fix]
    : [
        `has two nodes and auto_tie_breaker: if ${name} ${outcome}`,
        `replace auto_tie_breaker with an arbitrator, or remove it and ${fix}`,
      ];
}

function tieBreakerId(nodes: readonly ConfNode[], { autoTieBreaker }: Rules): number | undefined {
  if (autoTieBreaker === undefined) return undefined;
  if (autoTieBreaker.kind === 'list') return autoTieBreaker.nodes[0];
  const ids = nodes.map(({ id }) => id);
  return autoTieBreaker.kind === 'lowest' ? Math.min(...ids) : Math.max(...ids);
}
