/** Tests that the invariant checks detect a corrupted state. */
import { expectViolations } from '@holdfast/base/test/violations.js';
import t from 'tap';
import { checkTransitionInvariants } from '#src/invariants.js';
import { advanceTransition, newTransition, type TransitionState } from '#src/machine.js';
import { run } from './support/walk.ts';

/** Returns a transition in which action 1 is done, 2 and 3 are in flight, and 4 waits for 2. */
function halfDone(): TransitionState {
  const actions = [run(1), run(2, { after: [1] }), run(3), run(4, { after: [2] })];
  const state = newTransition({ actions, batchLimit: 0, migrationLimit: 0 });
  advanceTransition(state, { kind: 'start' });
  advanceTransition(state, { kind: 'completed', id: 1, ok: true });
  return state;
}

function mark(state: TransitionState, id: number, standing: string): void {
  Object.assign(state.steps.get(id) ?? {}, { standing });
}

void t.test('a corrupted transition is detected', (t) => {
  expectViolations(t, halfDone, checkTransitionInvariants, [
    [
      'all its inputs have completed: action 4, input 2',
      (s) => {
        mark(s, 4, 'in-flight');
      },
    ],
    [
      'follows a failed action: action 2, input 1',
      (s) => {
        mark(s, 1, 'failed');
      },
    ],
    ['the counters match', (s) => (s.inFlight = 1)],
    ['a finished transition has no action in flight', (s) => (s.isFinished = true)],
    ['ready only once', (s) => s.ready.push(...s.steps.values())],
    ['batch-limit: 2 of 1', (s) => Object.assign(s.limits, { batchLimit: 1 })],
    [
      'job limit: 2 of 1 on haone',
      (s) => Object.assign(s.limits, { jobs: new Map([['haone', 1]]) }),
    ],
  ]);
});
