/** Tests a transition that runs while the operations of another one are in flight. */
import t from 'tap';
import { INFINITY } from '@holdfast/base';
import type { GraphAction } from '#src/graph.js';
import { advanceTransition, newTransition, type TransitionState } from '#src/machine.js';
import { remainingTransitionActions } from '#src/remaining.js';
import { notify, pseudo, run } from './support/walk.ts';

function transitionOf(actions: readonly GraphAction[], batchLimit: number): TransitionState {
  return newTransition({ actions, batchLimit, migrationLimit: 0 });
}

void t.test('a transition waits for a job slot that another transition occupies', (t) => {
  const state = transitionOf([run(1)], 1);
  t.same(advanceTransition(state, { kind: 'reserved', actions: [run(9)] }), []);
  t.same(advanceTransition(state, { kind: 'reserved', actions: [] }), [
    { kind: 'fire', action: run(1) },
  ]);
  t.end();
});

void t.test('a post-notification does not wait for another transition', (t) => {
  const state = transitionOf([run(1), notify(2, [1])], 1);
  advanceTransition(state, { kind: 'start' });
  advanceTransition(state, { kind: 'reserved', actions: [run(9)] });
  advanceTransition(state, { kind: 'abort', why: 'a monitor failed' });
  t.match(advanceTransition(state, { kind: 'completed', id: 1, ok: true }), [{ kind: 'fire' }]);
  t.end();
});

void t.test(
  'an aborted transition has only its running actions and their notifications left',
  (t) => {
    const notified = [pseudo(2, { after: [1], priority: INFINITY }), notify(3, [2])];
    const state = transitionOf([run(1), ...notified, run(4, { after: [1] }), notify(5, [4])], 0);
    advanceTransition(state, { kind: 'start' });
    advanceTransition(state, { kind: 'abort', why: 'a monitor failed' });
    t.same(
      remainingTransitionActions(state).map(({ id }) => id),
      [1, 3],
    );
    t.end();
  },
);
