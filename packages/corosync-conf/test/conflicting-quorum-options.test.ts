/**
 * Tests each row of the matrix of conflicting options (rule T5.41). A combination is either rejected, if Corosync
 * exits on it, or adjusted, if Corosync uses other values than those written. Both cases must be reported.
 */
import t from 'tap';
import { nodeId } from '@holdfast/base';
import {
  describeConfFault,
  effectiveQuorumConf,
  type EffectiveQuorumConf,
} from '@holdfast/corosync-conf';
import { conf, nodelist, read } from './support/conf.ts';

type Row = {
  readonly row: string;
  readonly nodes?: number;
  readonly votes?: readonly number[];
  readonly quorum: string;
  /** The expected warning or rejection message. */
  readonly says: RegExp | undefined;
  /** The expected effective settings, or undefined if the daemon must not start. */
  readonly counts: Partial<EffectiveQuorumConf> | undefined;
};

const DEVICE = 'device {\nmodel: net\nvotes: 1\n}';
const BARE_DEVICE = 'device {\nmodel: net\n}';

const ROWS: readonly Row[] = [
  {
    row: 'two_node + device',
    quorum: `two_node: 1\n${DEVICE}`,
    says: /device and two_node are mutually exclusive/,
    counts: undefined,
  },
  {
    row: 'two_node + auto_tie_breaker',
    quorum: 'two_node: 1\nauto_tie_breaker: 1',
    says: /two_node is overridden by auto_tie_breaker/,
    counts: { twoNode: false, autoTieBreaker: { kind: 'lowest' } },
  },
  {
    row: 'auto_tie_breaker + odd votes + last_man_standing, no wait_for_all',
    nodes: 3,
    quorum: 'auto_tie_breaker: 1\nlast_man_standing: 1',
    says: /requires wait_for_all/,
    counts: undefined,
  },
  {
    row: 'auto_tie_breaker + odd votes, no wait_for_all',
    nodes: 3,
    quorum: 'auto_tie_breaker: 1',
    says: /auto_tie_breaker is disabled: it requires wait_for_all if the number of votes is odd/,
    counts: { autoTieBreaker: undefined },
  },
  {
    row: 'device + last_man_standing',
    quorum: `last_man_standing: 1\n${DEVICE}`,
    says: /device and last_man_standing are mutually exclusive/,
    counts: undefined,
  },
  {
    row: 'device + auto_tie_breaker',
    quorum: `auto_tie_breaker: 1\n${DEVICE}`,
    says: /device and auto_tie_breaker are mutually exclusive/,
    counts: undefined,
  },
  {
    row: 'device + allow_downscale',
    quorum: `allow_downscale: 1\n${DEVICE}`,
    says: /device and allow_downscale are mutually exclusive/,
    counts: undefined,
  },
  {
    row: 'expected_votes + device without votes',
    quorum: `expected_votes: 3\n${BARE_DEVICE}`,
    says: /must set votes because expected_votes is set/,
    counts: undefined,
  },
  {
    row: 'device without votes + unequal nodes',
    votes: [2, 1],
    quorum: BARE_DEVICE,
    says: /must set votes because not every node has exactly one vote/,
    counts: undefined,
  },
  {
    row: 'expected_votes - device.votes < 2',
    quorum: `expected_votes: 2\n${DEVICE}`,
    says: /leaves fewer than two votes for the nodes/,
    counts: undefined,
  },
  {
    row: 'a device without which two nodes have no quorum',
    quorum: 'device {\nmodel: net\nvotes: 2\n}',
    says: /device raises the expected votes to 4: the nodes have a combined total of 2 and cannot reach quorum without the device/,
    counts: undefined,
  },
  {
    row: 'expected_votes that two nodes reach only with the device',
    quorum: `expected_votes: 4\n${DEVICE}`,
    says: /device raises the expected votes to 4:/,
    counts: undefined,
  },
  {
    row: 'auto_tie_breaker_node invalid',
    nodes: 4,
    quorum: 'auto_tie_breaker: 1\nauto_tie_breaker_node: 7',
    says: /names node 7, which is not in nodelist/,
    counts: { autoTieBreaker: undefined },
  },
  {
    row: 'auto_tie_breaker_node without auto_tie_breaker',
    nodes: 4,
    quorum: 'auto_tie_breaker_node: 2',
    says: /auto_tie_breaker_node has no effect without/,
    counts: { autoTieBreaker: undefined },
  },
  {
    row: 'last_man_standing + votes > 1',
    nodes: 3,
    votes: [2, 1, 1],
    quorum: 'last_man_standing: 1',
    says: /last_man_standing is disabled: it requires one vote per node/,
    counts: { lastManStanding: undefined },
  },
  {
    row: 'wait_for_all: 2',
    quorum: 'wait_for_all: 2',
    says: undefined,
    counts: { waitForAll: true },
  },
  {
    row: 'provider unknown',
    quorum: 'provider: corosync_ykd',
    says: /"corosync_ykd" is not a valid quorum provider/,
    counts: undefined,
  },
  {
    row: 'T5.30: two_node with three nodes',
    nodes: 3,
    quorum: 'two_node: 1',
    says: /two_node requires two nodes/,
    counts: undefined,
  },
  {
    row: 'T5.30: two_node with two votes on one node',
    votes: [2, 1],
    quorum: 'two_node: 1',
    says: /2 voting nodes and 3 expected votes/,
    counts: undefined,
  },
  {
    row: 'T5.30: two_node, and a third node that does not vote',
    nodes: 3,
    votes: [1, 1, 0],
    quorum: 'two_node: 1',
    says: undefined,
    counts: { twoNode: true, expectedVotes: 2 },
  },
  {
    row: 'two_node without wait_for_all',
    quorum: 'two_node: 1\nwait_for_all: 0',
    says: /allows a node that boots alone to fence its peer/,
    counts: { twoNode: true, waitForAll: false },
  },
  {
    row: 'last_man_standing implies wait_for_all',
    nodes: 4,
    quorum: 'last_man_standing: 1',
    says: undefined,
    counts: { waitForAll: true },
  },
  {
    row: 'allow_downscale implies wait_for_all',
    nodes: 4,
    quorum: 'allow_downscale: 1\nexpected_votes: 2',
    says: undefined,
    counts: { waitForAll: true },
  },
  {
    row: 'last_man_standing without wait_for_all',
    nodes: 4,
    quorum: 'last_man_standing: 1\nwait_for_all: 0',
    says: /is dangerous without wait_for_all/,
    counts: { waitForAll: false },
  },
  {
    row: 'allow_downscale without wait_for_all',
    nodes: 4,
    quorum: 'allow_downscale: 1\nexpected_votes: 2\nwait_for_all: 0',
    says: /is dangerous without wait_for_all/,
    counts: { downscale: { floor: 2 } },
  },
  {
    row: 'expected_votes lower than the votes there are',
    nodes: 3,
    quorum: 'expected_votes: 1',
    says: /is 1, but the nodes have 3 votes, so 3 is used/,
    counts: { expectedVotes: 3 },
  },
];

for (const { row, nodes = 2, votes, quorum, says, counts } of ROWS) {
  void t.test(row, (t) => {
    const text = conf({ nodes: nodelist(nodes, votes), quorum });
    const file = read(text);
    const said = file.warnings.map(describeConfFault).filter((one) => one.includes(' quorum.'));
    if (says === undefined) t.same(said, [], 'no warnings');
    else t.match(said.join('\n'), says);
    t.equal(file.refusals.length > 0, counts === undefined, 'rejected only if expected');
    const effective = effectiveQuorumConf(file, nodeId(1));
    t.equal(effective.ok, counts !== undefined);
    if (effective.ok && counts !== undefined) t.match(effective.value, counts);
    t.end();
  });
}
