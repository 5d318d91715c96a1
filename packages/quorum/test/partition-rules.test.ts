/** Tests what each set of voting rules allows the nodes outside a partition to do. */
import { milliseconds, nodeId } from '@holdfast/base';
import {
  configuredPartitionRules,
  currentPartitionRules,
  type QuorumConfig,
} from '@holdfast/quorum';
import t from 'tap';
import { configOf, type Rules } from './support/cluster.ts';
import { nodeAfter } from './support/steps.ts';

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
    ['a tie-breaker', 4, { autoTieBreaker: { kind: 'lowest' } }, [true, false, 3]],
    ['an odd tie', 3, { autoTieBreaker: { kind: 'lowest' }, waitForAll: true }, [true, true, 3]],
    ['allow_downscale with a high floor', 5, { downscale: { floor: 4 } }, [true, true, 3]],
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

void t.test('an arbitrator and a tie-breaker break ties', (t) => {
  const modes: Rules[] = [{ nodes: 2 }, { nodes: 2, device: 1 }, { nodes: 2, atb: 'lowest' }];
  t.strictSame(
    modes.map((rules) => configuredPartitionRules(configOf(rules, 1)).breaksTies),
    [false, true, true],
  );
  t.end();
});

void t.test('an operator who lowers the expected votes can end the exclusive quorum', (t) => {
  const [shrinking, arbitrated] = [
    { nodes: 5, lms: true, wfa: true },
    { nodes: 4, device: 1, expected: 5 },
  ];
  const rows: [string, Rules, number, number, [boolean, boolean]][] = [
    ['unchanged', { nodes: 3 }, 3, 3, [true, false]],
    ['one of three', { nodes: 3 }, 1, 1, [false, true]],
    ['adopted from a quorate member', { nodes: 3 }, 1, 3, [false, true]],
    ['two of four are still needed', { nodes: 4 }, 3, 3, [true, false]],
    ['lowered by last_man_standing', shrinking, 2, 5, [true, true]],
    ['lowered beside last_man_standing', shrinking, 2, 2, [false, true]],
    ['two nodes and the arbitrator', arbitrated, 4, 4, [true, false]],
    ['one node and the arbitrator', arbitrated, 3, 3, [false, true]],
  ];
  for (const [why, rules, expectedVotes, highestVotes, expected] of rows) {
    const state = { ...nodeAfter(rules, ''), expectedVotes, highestVotes };
    const { isExclusive, allowsMinority } = currentPartitionRules(state);
    t.strictSame([isExclusive, allowsMinority], expected, why);
  }
  t.end();
});
