/** Lists of down nodes that survive a reboot never give a service two owners. See `support/down-model.ts`. */
import { isWitnessedBy } from '@holdfast/controller/test/support/witness-rule.js';
import t from 'tap';
import { type ModelRules, searchForTwoOwners } from './support/down-model.ts';

/** `older` is the set of nodes that run 0.4.0. */
function withStoredLists(nodes: number, quorum: ModelRules['quorum'], older = 0): ModelRules {
  const ids = Array.from({ length: nodes }, (_, index) => index);
  const results: boolean[] = [];
  const decide = (ring: number, witnesses: number, rememberers: number) => {
    const members = ids.filter((node) => (ring >> node) & 1);
    const has = (set: number, node: number) => ((set >> node) & 1) === 1;
    return isWitnessedBy(
      members.map((node) => has(witnesses, node)),
      nodes,
      quorum !== 'majority' && quorum !== 'half',
      members.map((node) => (has(older, node) ? undefined : has(rememberers, node))),
    );
  };
  const believes = (ring: number, witnesses: number, rememberers = 0) =>
    (results[(ring << 10) | (witnesses << 5) | rememberers] ??= decide(
      ring,
      witnesses,
      rememberers,
    ));
  return { nodes, quorum, believes, remembers: true, tracksOwnerOnly: nodes > 4 };
}

for (const [nodes, quorum, older] of [
  [3, 'majority', 0],
  [3, 'majority', 1],
  [3, 'majority', 6],
  [3, 'last-man-waits', 0],
  [5, 'majority', 0],
  [5, 'last-man-waits', 0],
  [4, 'majority', 0],
  [4, 'last-man-waits', 0],
] as const)
  void t.test(`${nodes} nodes, quorum ${quorum}, older ${older}: stored lists are safe`, (t) => {
    const { states, hasTwoOwners } = searchForTwoOwners(withStoredLists(nodes, quorum, older));
    t.notOk(hasTwoOwners, `${states} states`);
    t.end();
  });

void t.test('each deliberately wrong rule leads to two owners', (t) => {
  const areAll = (ring: number, witnesses: number, rememberers = 0) =>
    (witnesses | rememberers) === ring;
  const wrong: Readonly<Record<string, ModelRules>> = {
    'the lists count although any ring may act': withStoredLists(3, 'any'),
    'they count like lists in memory': { ...withStoredLists(2, 'half'), believes: areAll },
    'they count although half of the nodes may act': withStoredLists(4, 'half'),
  };
  for (const [name, rules] of Object.entries(wrong))
    t.ok(searchForTwoOwners(rules).hasTwoOwners, name);
  t.end();
});
