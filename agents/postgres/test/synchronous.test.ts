import t from 'tap';
import type { PostgresDataState, PostgresNodeState } from '#src/election/election.js';
import {
  nextSynchronousStep,
  type PostgresStandby,
  readSynchronousStandbyNames,
  synchronousStandbyNames,
  type SynchronousStep,
} from '#src/replication/synchronous.js';

type Given = {
  readonly intact?: readonly string[];
  readonly required?: readonly string[];
  readonly standbys?: readonly PostgresStandby[];
  readonly states?: Record<string, PostgresDataState>;
  readonly nodes?: Record<string, PostgresNodeState>;
};

function next(given: Given): SynchronousStep | undefined {
  return nextSynchronousStep({
    self: 'haone',
    intact: given.intact ?? [],
    required: given.required ?? [],
    standbys: given.standbys ?? [],
    states: new Map(Object.entries({ haone: 'complete', ...given.states })),
    nodes: new Map(Object.entries({ haone: 'member', hatwo: 'member', ...given.nodes })),
  });
}

const streaming = (node: string, more: Partial<PostgresStandby> = {}): PostgresStandby => ({
  ...{ node, isStreaming: true, isSynchronous: false, lagBytes: 0 },
  ...more,
});

const WITHOUT_TWO = { kind: 'go-on-without', nodes: ['hatwo'], required: [] };

void t.test('a returning standby is made synchronous before it is marked complete', (t) => {
  t.same(next({ states: { hatwo: 'outdated' } }), undefined, 'the standby is not streaming yet');
  const far = [streaming('hatwo', { lagBytes: 1e9 })];
  t.same(
    next({ standbys: far }),
    undefined,
    'commits do not wait for a standby that is far behind',
  );
  const standbys = [streaming('hatwo')];
  t.same(next({ standbys, states: { hatwo: 'outdated' } }), {
    kind: 'wait-for',
    required: ['hatwo'],
  });
  const required = ['hatwo'];
  t.same(
    next({ standbys, required }),
    undefined,
    'the primary does not treat it as synchronous yet',
  );
  const counted = [streaming('hatwo', { isSynchronous: true })];
  t.same(next({ standbys: counted, required }), { kind: 'complete', node: 'hatwo' });
  t.same(next({ standbys: counted, required, states: { hatwo: 'complete' } }), undefined);
  t.end();
});

void t.test('a lost standby is marked outdated before commits continue without it', (t) => {
  const required = ['hatwo'];
  const states = { hatwo: 'complete' } as const;
  t.same(next({ required, states }), WITHOUT_TWO, 'the standby server has exited');
  const hanging = [streaming('hatwo', { isSynchronous: true })];
  t.same(
    next({ required, states, standbys: hanging, nodes: { hatwo: 'unclean' } }),
    { kind: 'blocked', nodes: ['hatwo'] },
    'the unclean standby may be promoted, so commits wait',
  );
  t.same(
    next({ required, states, standbys: hanging, nodes: { hatwo: 'down' } }),
    WITHOUT_TWO,
    'the node is down, although its connection appears alive for a minute',
  );
  t.same(next({ states }), WITHOUT_TWO, 'recorded as complete, but commits do not wait for it');
  t.end();
});

void t.test('strict mode keeps its last standby, and never has an empty list', (t) => {
  const cut = { required: ['hatwo'], intact: ['hatwo'], states: { hatwo: 'complete' } } as const;
  t.equal(next(cut), undefined, 'the disconnected standby has every acknowledged commit');
  t.same(next({ ...cut, intact: [] }), WITHOUT_TWO, 'the data of a stopped server may be replaced');
  t.same(next({ ...cut, required: [] }), WITHOUT_TWO, 'commits have not been waiting');
  t.same(
    next({ ...cut, standbys: [streaming('hathree')], nodes: { hathree: 'member' } }),
    WITHOUT_TWO,
    'another standby can take its place',
  );
  const none = synchronousStandbyNames([], true);
  t.same(readSynchronousStandbyNames(none, true), []);
  t.equal(readSynchronousStandbyNames('', true), undefined, 'the mode has been switched on');
  t.equal(readSynchronousStandbyNames(none, false), undefined, 'the mode has been switched off');
  t.end();
});

void t.test('after a split brain, an outdated primary does not change the data states', (t) => {
  const states = { haone: 'outdated', hatwo: 'complete' } as const;
  t.same(next({ states }), undefined);
  t.same(next({ states, required: ['hatwo'] }), undefined);
  t.end();
});

void t.test(
  'with three nodes, one standby can be dropped while the other stays synchronous',
  (t) => {
    const standbys = [streaming('hathree', { isSynchronous: true })];
    const states = { hatwo: 'complete', hathree: 'complete' } as const;
    const nodes = { hathree: 'member', hatwo: 'down' } as const;
    const required = ['hatwo', 'hathree'];
    t.same(next({ required, standbys, states, nodes }), {
      ...{ kind: 'go-on-without', nodes: ['hatwo'], required: ['hathree'] },
    });
    t.same(
      next({ required, states, nodes: { hathree: 'unclean', hatwo: 'down' } }),
      { kind: 'go-on-without', nodes: ['hatwo'], required: ['hathree'] },
      'commits still wait for the unclean third node',
    );
    t.end();
  },
);

void t.test('synchronous_standby_names makes commits wait for all listed standbys', (t) => {
  t.equal(synchronousStandbyNames([]), '');
  const names = ['ha-one', 'ha"two'];
  const text = synchronousStandbyNames(names);
  t.equal(text, 'FIRST 2 ("ha-one", "ha""two")');
  t.same(readSynchronousStandbyNames(text), names);
  t.same(readSynchronousStandbyNames(''), []);
  for (const foreign of ['*', 'hatwo', 'ANY 1 ("hatwo", "hathree")', 'FIRST 1 ("hatwo", "other")'])
    t.equal(readSynchronousStandbyNames(foreign), undefined, foreign);
  t.end();
});
