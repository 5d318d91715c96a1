/**
 * Tests heuristics in a two-node cluster with an arbitrator and watchdogs: which node continues after a split, and
 * that both never do.
 */
import { readNodeFenceRace } from '@holdfast/node';
import type { HeuristicsResult } from '@holdfast/world';
import t from 'tap';
import { simulatedPair } from './support/pair.js';

function outcomeWith(
  heuristics: 'on' | 'sync',
  first: HeuristicsResult,
  second: HeuristicsResult,
  isSplit: boolean,
) {
  const { world } = simulatedPair({ fencing: 'watchdog', heuristics });
  const reset: string[] = [];
  world.on('powered-off', ({ node }) => reset.push(node));
  world.arbitrator?.heuristics.set('haone', first).set('hatwo', second);
  if (isSplit) world.network.partition([['haone'], ['hatwo']]);
  world.run(40_000);
  const owners = world.hosts
    .filter(({ services }) => services.get('web') !== undefined)
    .map(({ name }) => name);
  return { owners, reset, violation: world.violation };
}

const STAYS = { owners: ['haone'], reset: ['hatwo'], violation: undefined };
const MOVES = { owners: ['hatwo'], reset: ['haone'], violation: undefined };

void t.test('the half whose heuristics pass continues, and the lowest node wins a tie', (t) => {
  const rows = [
    ['pass', 'pass', STAYS],
    ['fail', 'pass', MOVES],
    ['hang', 'pass', MOVES],
    ['pass', 'hang', STAYS],
    ['fail', 'hang', STAYS],
  ] as const;
  for (const mode of ['sync', 'on'] as const)
    for (const [first, second, expected] of rows)
      t.same(
        outcomeWith(mode, first, second, true),
        expected,
        `${mode}: haone's ${first}, hatwo's ${second}`,
      );
  t.end();
});

void t.test('failing heuristics have no effect while the nodes are connected', (t) => {
  t.same(outcomeWith('on', 'fail', 'hang', false), { ...STAYS, reset: [] });
  t.end();
});

void t.test('crm fence race names the half that gets the vote in a tie', (t) => {
  const node = simulatedPair({ hasArbitrator: true }).hatwo.daemon?.node;
  t.match(node && readNodeFenceRace(node, 6600, 0).cuts, [
    { verdict: 'haone has quorum and survives', isSafe: true },
  ]);
  t.end();
});
