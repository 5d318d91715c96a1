import { drawPlan, simulateCluster } from '@holdfast/simulator';
import t from 'tap';
import { firstViolation, story } from './support/batches.ts';

void t.test('seeds 1 to 4 violate no invariant', async (t) => {
  const { seen, outcome } = await firstViolation(4, undefined);
  t.equal(outcome, undefined, story(outcome));
  t.equal(seen, 4);
});

void t.test('the same seed gives the same history', (t) => {
  for (const seed of [3, 6, 8]) {
    const first = simulateCluster({ seed });
    const again = simulateCluster({ seed });
    t.equal(again.hash, first.hash, `seed ${seed}`);
    t.equal(again.events, first.events);
  }
  t.not(
    simulateCluster({ seed: 3 }).hash,
    simulateCluster({ seed: 4 }).hash,
    'a different seed gives a different history',
  );
  t.end();
});

void t.test('a generated plan has the requested node count and duration', (t) => {
  for (const nodeCount of [2, 3, 4, 5]) {
    t.equal(drawPlan({ seed: 9, nodeCount }).nodes.length, nodeCount);
  }
  t.equal(drawPlan({ seed: 9, ticks: 33 }).faultsMs, 33_000);
  t.ok(
    Array.from({ length: 60 }, (_, index) => drawPlan({ seed: index + 1 })).some(
      ({ scenario }) => scenario === 'split',
    ),
    'some plans are clean splits',
  );
  t.end();
});
