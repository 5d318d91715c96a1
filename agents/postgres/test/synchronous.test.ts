import t from 'tap';
import type { PostgresDataState, PostgresNodeState } from '#src/election.js';
import {
  nextSynchronousStep,
  type PostgresStandby,
  readSynchronousStandbyNames,
  synchronousStandbyNames,
  type SynchronousStep,
} from '#src/synchronous.js';

type Given = {
  readonly required?: readonly string[];
  readonly standbys?: readonly PostgresStandby[];
  readonly states?: Record<string, PostgresDataState>;
  readonly nodes?: Record<string, PostgresNodeState>;
};

function next(given: Given): SynchronousStep | undefined {
  return nextSynchronousStep({
    self: 'haone',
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

void t.test('a standby that is back: commits wait first, then it is complete', (t) => {
  t.same(next({ states: { hatwo: 'outdated' } }), undefined, 'it does not stream yet');
  const far = [streaming('hatwo', { lagBytes: 1e9 })];
  t.same(next({ standbys: far }), undefined, 'nobody waits for one that is far behind');
  const standbys = [streaming('hatwo')];
  t.same(next({ standbys, states: { hatwo: 'outdated' } }), {
    kind: 'wait-for',
    required: ['hatwo'],
  });
  const required = ['hatwo'];
  t.same(next({ standbys, required }), undefined, 'the server does not count it yet');
  const counted = [streaming('hatwo', { isSynchronous: true })];
  t.same(next({ standbys: counted, required }), { kind: 'complete', node: 'hatwo' });
  t.same(next({ standbys: counted, required, states: { hatwo: 'complete' } }), undefined);
  t.end();
});

void t.test('a standby that is gone is outdated before commits go on without it', (t) => {
  const required = ['hatwo'];
  const states = { hatwo: 'complete' } as const;
  t.same(next({ required, states }), WITHOUT_TWO, 'its server has ended');
  const hanging = [streaming('hatwo', { isSynchronous: true })];
  t.same(
    next({ required, states, standbys: hanging, nodes: { hatwo: 'unclean' } }),
    { kind: 'blocked', nodes: ['hatwo'] },
    'it may be promoted instead, so commits wait',
  );
  t.same(
    next({ required, states, standbys: hanging, nodes: { hatwo: 'down' } }),
    WITHOUT_TWO,
    'the connection looks alive for a minute',
  );
  t.same(next({ states }), WITHOUT_TWO, 'on record as complete, and nobody waits for it');
  t.end();
});

void t.test('after a split, a primary that is not on record leaves the record alone', (t) => {
  const states = { haone: 'outdated', hatwo: 'complete' } as const;
  t.same(next({ states }), undefined);
  t.same(next({ states, required: ['hatwo'] }), undefined);
  t.end();
});

void t.test('of three nodes, one may go while the other stays', (t) => {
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
    'and the third is waited for',
  );
  t.end();
});

void t.test('names are written so that all of them are waited for', (t) => {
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
