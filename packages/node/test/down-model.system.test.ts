/**
 * Checks that no sequence of rings, fencing, restarts and watchdog waits gives a service two owners. See
 * `support/down-model.ts`.
 */
import { milliseconds, nodeId } from '@holdfast/base';
import { isWitnessedBy } from '@holdfast/controller/test/support/witness-rule.js';
import { configuredPartitionRules, type QuorumConfig } from '@holdfast/quorum';
import t from 'tap';
import { type ModelRules, searchForTwoOwners } from './support/down-model.ts';

type Quorum = ModelRules['quorum'];

const LAST_MAN = { lastManStanding: { windowMs: milliseconds(10_000) } };
const ARBITRATOR = {
  votes: 1,
  timeoutMs: milliseconds(10_000),
  syncTimeoutMs: milliseconds(30_000),
  masterWins: false,
};
const SETTINGS: Readonly<Record<Quorum, Partial<QuorumConfig>>> = {
  majority: {},
  half: { device: ARBITRATOR },
  'two-node': { twoNode: true },
  any: {},
  'last-man': LAST_MAN,
  'last-man-waits': { ...LAST_MAN, waitForAll: true },
};

/** Returns the model's rules as the production code decides them. `any` stands for no-quorum-policy=ignore. */
function productionRules(nodes: number, quorum: Quorum): ModelRules {
  const ids = Array.from({ length: nodes }, (_, index) => index);
  const { isExclusive, allowsMinority } = configuredPartitionRules({
    ...{ self: nodeId(1), names: new Map(), digests: {}, expectedVotes: nodes, device: undefined },
    ...{ twoNode: false, waitForAll: false, tracksExpectedVotes: false },
    ...{ lastManStanding: undefined, autoTieBreaker: undefined, downscale: undefined },
    votes: new Map(ids.map((index) => [nodeId(index + 1), 1])),
    ...SETTINGS[quorum],
  });
  const table = Array.from({ length: 1 << (2 * nodes) }, (_, index) => {
    const members = ids.filter((node) => (index >> (nodes + node)) & 1);
    const lists = members.map((node) => ((index >> node) & 1) === 1);
    return isWitnessedBy(lists, nodes, allowsMinority || quorum === 'any');
  });
  const believes = (ring: number, witnesses: number): boolean =>
    table[(ring << nodes) | witnesses] === true;
  const tracksOwnerOnly = nodes > 4;
  if (isExclusive && quorum !== 'any')
    return { nodes, quorum, believes, tracksOwnerOnly, watchdog: { believes } };
  // The model can track only one shrinking quorum. If there can be two, it lets every ring act.
  return { nodes, quorum: quorum === 'last-man' ? 'any' : quorum, believes };
}

for (const [quorum, sizes] of [
  ['two-node', [2]],
  ['majority', [2, 3, 4, 5]],
  ['half', [2, 4]],
  ['any', [2, 3, 4, 5]],
  ['last-man', [3, 4, 5]],
  ['last-man-waits', [3, 4, 5]],
] as const)
  for (const nodes of sizes)
    void t.test(`${nodes} nodes, quorum ${quorum}: one owner in every state`, (t) => {
      const { states, hasTwoOwners } = searchForTwoOwners(productionRules(nodes, quorum));
      t.notOk(hasTwoOwners, `${states} states`);
      t.end();
    });

void t.test('each deliberately wrong rule leads to two owners', (t) => {
  const anyWitness = (_: number, witnesses: number): boolean => witnesses !== 0;
  const three = productionRules(3, 'majority');
  const { believes } = three;
  const five = productionRules(5, 'majority');
  const lastMan = productionRules(5, 'last-man');
  const pair = productionRules(2, 'two-node');
  const half = productionRules(2, 'half');
  const wrong: Readonly<Record<string, ModelRules>> = {
    'one witness proves that a node is down': { ...three, believes: anyWitness },
    'one witness proves a promise': { ...three, watchdog: { believes: anyWitness } },
    'an idle daemon promises': {
      ...five,
      watchdog: { believes: five.believes, isPromisedWhileIdle: true },
    },
    'a minority releases a watchdog': {
      ...three,
      watchdog: { believes, isWithdrawnAnywhere: true },
    },
    'a half releases a watchdog': {
      ...half,
      watchdog: { believes: half.believes, isWithdrawnAnywhere: true },
    },
    'two_node relies on watchdogs': { ...pair, watchdog: { believes: pair.believes } },
    'last_man_standing relies on watchdogs without wait_for_all': {
      ...lastMan,
      quorum: 'last-man',
      tracksOwnerOnly: true,
      watchdog: { believes: lastMan.believes },
    },
  };
  for (const [name, rules] of Object.entries(wrong))
    t.ok(searchForTwoOwners(rules).hasTwoOwners, name);
  t.end();
});
