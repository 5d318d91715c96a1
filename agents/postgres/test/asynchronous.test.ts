import t from 'tap';
import { changedPostgresLagStates, trackUnconfirmedWal } from '#src/asynchronous.js';
import type { PostgresDataState } from '#src/election.js';

type Given = {
  /** Of hatwo; undefined: it does not follow. */
  readonly lagBytes?: number;
  readonly states?: Record<string, PostgresDataState>;
  readonly isMember?: boolean;
  readonly overdue?: readonly string[];
};

function changed({ lagBytes, states, isMember = true, overdue = [] }: Given): object {
  const changes = changedPostgresLagStates({
    ...{ self: 'haone', maxLagBytes: 100, overdue },
    states: new Map(Object.entries({ haone: 'complete', ...states })),
    nodes: new Map([['hatwo', isMember ? 'member' : 'down']]),
    standbys:
      lagBytes === undefined
        ? []
        : [{ node: 'hatwo', isStreaming: true, isSynchronous: false, lagBytes }],
  });
  return Object.fromEntries(changes);
}

void t.test('only a standby that is close behind may take over', (t) => {
  const complete = { hatwo: 'complete' } as const;
  const outdated = { hatwo: 'outdated' } as const;
  t.same(changed({ lagBytes: 0 }), complete, 'it is new');
  t.same(changed({ lagBytes: 100, states: complete }), {});
  t.same(changed({ lagBytes: 101, states: complete }), outdated);
  t.same(changed({ states: complete }), outdated, 'it does not follow');
  t.same(changed({ lagBytes: 0, states: complete, isMember: false }), outdated, 'its node is gone');
  t.same(changed({ lagBytes: 0, isMember: false }), {}, 'somebody copies who is no node');
  t.same(changed({ lagBytes: 51, states: outdated }), {}, 'it may soon be too far again');
  t.same(changed({ lagBytes: 50, states: outdated }), complete);
  t.same(changed({ states: outdated }), {});
  t.end();
});

void t.test('after a split, a primary that is not on record leaves the record alone', (t) => {
  t.same(changed({ states: { haone: 'outdated', hatwo: 'complete' } }), {});
  t.end();
});

void t.test('a standby that leaves a little WAL unconfirmed for long is outdated', (t) => {
  const states = { hatwo: 'complete' } as const;
  t.same(changed({ lagBytes: 1, states, overdue: ['hatwo'] }), { hatwo: 'outdated' });
  const at = (flushed: bigint): { node: string; flushed: bigint }[] => [{ node: 'hatwo', flushed }];
  const first = trackUnconfirmedWal({}, at(5n), [9n, 1000]);
  t.same(first, { hatwo: ['9', 1000] });
  t.same(
    trackUnconfirmedWal(first, at(8n), [20n, 2000]),
    first,
    'it is still behind that location',
  );
  t.same(trackUnconfirmedWal(first, at(9n), [20n, 2000]), { hatwo: ['20', 2000] });
  t.same(trackUnconfirmedWal(first, at(9n), [9n, 99_000]), {}, 'an idle database does not lag');
  t.end();
});
