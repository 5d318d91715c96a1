import t from 'tap';
import {
  findPostgresPrimary,
  isPromotablePostgresNode,
  newerPostgresStandbys,
  type PostgresDataState,
  postgresPromotionScore,
  type PostgresRole,
} from '#src/election/election.js';

const standby = (timeline?: number, location = 0n): PostgresRole => ({
  kind: 'standby',
  position: timeline === undefined ? undefined : { timeline, location },
});
const primary = (timeline: number): PostgresRole => ({ kind: 'primary', timeline });

void t.test('a standby that missed acknowledged commits is never promoted', (t) => {
  const rows: readonly (readonly [string, Record<string, PostgresDataState>, boolean])[] = [
    ['nothing was ever promoted', {}, true],
    ['it has every commit', { haone: 'outdated', hatwo: 'complete' }, true],
    ['others went on without it', { haone: 'complete', hatwo: 'outdated' }, false],
    ['it is new, and another has them', { haone: 'complete' }, false],
    ['outdated, and the one that is not is gone for good', { hatwo: 'outdated' }, false],
  ];
  for (const [why, states, expected] of rows)
    t.equal(isPromotablePostgresNode('hatwo', new Map(Object.entries(states))), expected, why);
  t.end();
});

void t.test('the newest data has the highest score', (t) => {
  const score = (
    role: PostgresRole,
    others: Record<string, PostgresRole> = {},
    states: Record<string, PostgresDataState> = {},
  ): number | undefined =>
    postgresPromotionScore({
      ...{ self: 'hatwo', role, others: new Map(Object.entries(others)) },
      states: new Map(Object.entries(states)),
    });
  t.equal(score({ kind: 'empty' }), undefined, 'there is nothing to promote');
  t.equal(score(standby()), 100_100, 'a standby that follows a primary');
  t.equal(score(standby(1, 5n), { haone: standby(1, 5n) }), 100_100, 'equals');
  t.equal(score(standby(1, 5n), { haone: standby(1, 6n) }), 100_090, 'the other standby is ahead');
  t.equal(
    score(standby(1, 9n), { haone: standby(2, 6n) }),
    100_090,
    'the other standby has a newer timeline',
  );
  t.equal(
    score(standby(1, 5n), { haone: standby(1, 6n) }, { haone: 'outdated', hatwo: 'complete' }),
    100_100,
    'the other standby is ahead but outdated',
  );
  t.equal(score(standby(1, 9n), {}, { haone: 'complete', hatwo: 'outdated' }), undefined);
  t.equal(score(primary(2)), 101_000);
  t.equal(
    score(primary(2), { haone: primary(1) }),
    101_000,
    'after a split brain: the primary that was promoted later',
  );
  t.equal(
    score(primary(1), { haone: primary(2) }),
    100_500,
    'after a split brain: the primary that was promoted earlier',
  );
  t.equal(
    score(primary(2), { haone: primary(1) }, { haone: 'complete', hatwo: 'outdated' }),
    undefined,
    'after a split brain: the surviving configuration determines which node is complete',
  );
  t.end();
});

void t.test('finds the standbys that are ahead and the primary to follow', (t) => {
  const others = new Map([
    ['haone', standby(2, 7n)],
    ['hathree', standby(2, 5n)],
    ['hafour', standby()],
  ]);
  const asked = { self: 'hatwo', role: standby(2, 6n), others, states: new Map() };
  t.same(newerPostgresStandbys(asked), ['haone']);
  t.equal(findPostgresPrimary(others, 'hatwo'), undefined);
  const roles = new Map([
    ['haone', primary(2)],
    ['hatwo', primary(4)],
    ['hathree', primary(3)],
  ]);
  t.same(findPostgresPrimary(roles, 'hatwo'), { node: 'hathree', timeline: 3 });
  t.end();
});
