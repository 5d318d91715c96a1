import t from 'tap';
import type { WalSample } from '#src/memory.js';
import { changedPostgresLagStates, recentWalSamples } from '#src/replication/asynchronous.js';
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
  t.end();
});

void t.test('a standby needs the WAL that is older than the limit, whenever it connects', (t) => {
  /** Returns the samples after the monitors, if the location is always the number of the second. */
  const after = (seconds: readonly number[], limitMs = 30_000) =>
    seconds.reduce<readonly WalSample[]>(
      (samples, second) => recentWalSamples(samples, [String(second), 1000 * second], limitMs),
      [],
    );
  const everyOther = Array.from({ length: 501 }, (_, index) => 2 * index);
  t.equal(after([5])[0]?.[0], '5', 'without a history, only the current location suffices');
  t.equal(after(everyOther)[0]?.[0], '970');
  t.equal(after([0, 60, 120])[0]?.[0], '60', 'the monitor is slower than the limit');
  t.ok(after(everyOther, 600_000).length <= 17, 'a long limit needs no more samples');
  t.end();
});
