import t from 'tap';
import { changedPostgresLagStates, trackUnconfirmedWal } from '#src/replication/asynchronous.js';
import type { PostgresDataState } from '#src/election/election.js';

type Given = {
  /** The lag of hatwo, or undefined if it is not streaming. */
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

void t.test('only a standby within the lag limit may take over', (t) => {
  const complete = { hatwo: 'complete' } as const;
  const outdated = { hatwo: 'outdated' } as const;
  t.same(changed({ lagBytes: 0 }), complete, 'a new standby');
  t.same(changed({ lagBytes: 100, states: complete }), {});
  t.same(changed({ lagBytes: 101, states: complete }), outdated);
  t.same(changed({ states: complete }), outdated, 'the standby is not streaming');
  t.same(
    changed({ lagBytes: 0, states: complete, isMember: false }),
    outdated,
    'its node has left',
  );
  t.same(
    changed({ lagBytes: 0, isMember: false }),
    {},
    'a replication client that is not a cluster member',
  );
  t.same(
    changed({ lagBytes: 51, states: outdated }),
    {},
    'the lag is still too close to the limit',
  );
  t.same(changed({ lagBytes: 50, states: outdated }), complete);
  t.same(changed({ states: outdated }), {});
  t.end();
});

void t.test('after a split brain, an outdated primary does not change the data states', (t) => {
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
