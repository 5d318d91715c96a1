/** Runs one round of each fault type from `npm run example:postgres`, followed by the split-brain scenario. */
import t from 'tap';
import { missing } from '@holdfast/base/test/needs.js';
import { withPostgresPair } from './pair.ts';
import { LEADER_FAULTS, runLeaderRounds } from './rounds.ts';
import { runSplit } from './split.ts';

const skip = missing({ root: true, packages: ['iproute2', 'postgresql'] });

void t.test('PostgreSQL loses no acknowledged commit', { skip }, async (t) => {
  await withPostgresPair(async (machines) => {
    const rounds = await runLeaderRounds(machines, LEADER_FAULTS, () => undefined);
    t.same(rounds.lost, []);
    t.ok(rounds.acknowledged > 100, `${rounds.acknowledged} commits`);
    t.equal(rounds.writableAtOnce, 1);
    t.same(rounds.diverged, []);
    const split = await runSplit(machines, () => undefined);
    t.ok(split.written > 0);
    t.same(split.missing, []);
    t.match(split.said, /\d+ transactions that were committed here since/);
  });
});
