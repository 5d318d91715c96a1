/**
 * Tests heuristics in a two-node cluster with an arbitrator and watchdogs: which node continues after a split, and
 * that both never do.
 */
import { readNodeFenceRace } from '@holdfast/node';
import t from 'tap';
import type { HeuristicsBehaviour } from '#src/arbitrator-heuristics.js';
import { drawPlan } from '#src/plan.js';
import { type LaidOutPair, layOutPair, outcomeOfFailure } from './support/layout.js';

function pairWith(heuristics: 'on' | 'sync'): LaidOutPair {
  return layOutPair({
    pdus: 0,
    links: 1,
    hasArbitrator: true,
    hasWatchdogs: true,
    heuristics,
    tokenMs: 1000,
  });
}

function outcomeWith(mode: 'on' | 'sync', fail: (pair: LaidOutPair) => void): string {
  return outcomeOfFailure(pairWith(mode), fail, 40_000);
}

function behave({ cluster }: LaidOutPair, node: number, behaviour: HeuristicsBehaviour): void {
  cluster.arbitrator?.heuristics.behaviours.set(node, behaviour);
}

const STAYS = 'stays, hatwo reset';
const MOVES = 'moves, haone reset';

void t.test('the half whose heuristics pass continues, and the lowest node wins a tie', (t) => {
  const rows = [
    ['pass', 'pass', STAYS],
    ['fail', 'pass', MOVES],
    ['hang', 'pass', MOVES],
    ['pass', 'hang', STAYS],
    ['fail', 'hang', STAYS],
  ] as const;
  for (const mode of ['sync', 'on'] as const)
    for (const [first, second, expected] of rows) {
      const outcome = outcomeWith(mode, (pair) => {
        behave(pair, 1, first);
        behave(pair, 2, second);
        pair.cables.cut.add(0);
      });
      t.equal(outcome, expected, `${mode}: haone's ${first}, hatwo's ${second}`);
    }
  t.end();
});

void t.test('failing heuristics have no effect while the nodes are connected', (t) => {
  const outcome = outcomeWith('on', (pair) => {
    behave(pair, 1, 'fail');
    behave(pair, 2, 'hang');
  });
  t.equal(outcome, 'stays');
  t.end();
});

void t.test('crm fence race names the half that gets the vote in a tie', (t) => {
  const pair = layOutPair({ pdus: 2, links: 1, hasArbitrator: true, hasWatchdogs: false });
  const node = pair.hatwo.daemon?.node;
  t.match(node && readNodeFenceRace(node, 6600, 0).cuts, [
    { verdict: 'haone has quorum and survives', isSafe: true },
  ]);
  t.end();
});

void t.test('random plans cover both heuristics modes and no heuristics', (t) => {
  const plans = Array.from({ length: 100 }, (_, index) => drawPlan({ seed: index + 1 }));
  const modes = plans.filter((plan) => plan.hasArbitrator).map((plan) => plan.heuristics);
  t.same(new Set(modes), new Set([undefined, 'sync', 'on']));
  t.end();
});
