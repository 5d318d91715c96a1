/** Tests what each set of voting rules allows the nodes outside a partition to do. */
import { milliseconds, nodeId } from '@holdfast/base';
import { configuredPartitionRules, type QuorumConfig } from '@holdfast/quorum';
import t from 'tap';

const LAST_MAN = { lastManStanding: { windowMs: milliseconds(10_000) } };
const DEVICE = {
  votes: 1,
  timeoutMs: milliseconds(1),
  syncTimeoutMs: milliseconds(1),
  masterWins: false,
};

void t.test('exclusive quorum, minorities and cold starts', (t) => {
  const rows: readonly [string, number, Partial<QuorumConfig>, [boolean, boolean, number]][] = [
    ['a majority', 5, {}, [true, false, 3]],
    ['two_node', 2, { twoNode: true, waitForAll: true }, [false, false, 2]],
    ['two_node without wait_for_all', 2, { twoNode: true }, [false, false, 1]],
    ['a pair with an arbitrator', 2, { device: DEVICE }, [true, false, 1]],
    [
      'an arbitrator that keeps one node quorate',
      3,
      { device: { ...DEVICE, votes: 2 } },
      [true, true, 1],
    ],
    [
      'master_wins beside a majority',
      4,
      { device: { ...DEVICE, masterWins: true } },
      [false, true, 1],
    ],
    ['last_man_standing, too few for two quorums', 4, LAST_MAN, [true, true, 3]],
    ['last_man_standing', 5, LAST_MAN, [false, true, 3]],
    ['last_man_standing with wait_for_all', 5, { ...LAST_MAN, waitForAll: true }, [true, true, 5]],
    [
      'last_man_standing down to one node',
      4,
      { ...LAST_MAN, autoTieBreaker: { kind: 'lowest' } },
      [false, true, 3],
    ],
    ['allow_downscale', 5, { downscale: { floor: 2 } }, [false, true, 3]],
  ];
  for (const [why, nodes, settings, expected] of rows) {
    const { isExclusive, allowsMinority, coldStartVotes } = configuredPartitionRules({
      ...{
        self: nodeId(1),
        names: new Map(),
        digests: {},
        expectedVotes: nodes,
        device: undefined,
      },
      ...{ twoNode: false, waitForAll: false, tracksExpectedVotes: false },
      ...{ lastManStanding: undefined, autoTieBreaker: undefined, downscale: undefined },
      votes: new Map(Array.from({ length: nodes }, (_, index) => [nodeId(index + 1), 1])),
      ...settings,
    });
    t.same([isExclusive, allowsMinority, coldStartVotes], expected, why);
  }
  t.end();
});
