/** Tests that the invariant checks detect a corrupted state. */
import { assert, instant } from '@holdfast/base';
import { expectViolations } from '@holdfast/base/test/violations.js';
import { checkExecutorInvariants, type ExecutorState } from '@holdfast/executor';
import t from 'tap';
import type { ResourceQueue } from '#src/lane.js';
import { db, driven, every, op, web } from './support.ts';

/** Returns an executor that is running a recurring monitor. */
function monitoring(): { state: ExecutorState; lane: ResourceQueue } {
  const { state, ask } = driven();
  ask(every(web, 1000), 0);
  const lane = state.lanes.get(web);
  assert(lane !== undefined, 'the resource has a queue');
  return { state, lane };
}

void t.test('a corrupted queue is detected', (t) => {
  const notBefore = instant(0);
  expectViolations(
    t,
    monitoring,
    ({ state }) => {
      checkExecutorInvariants(state);
    },
    [
      [
        'its own queue: stop of db',
        ({ lane }) => lane.queue.push({ op: op(db, 'stop'), notBefore }),
      ],
      ['a canceled recurring operation', ({ lane }) => (lane.recurring = [])],
      [
        'scheduled exactly once',
        ({ lane }) => lane.queue.push({ op: every(web, 1000), notBefore }),
      ],
      ['scheduled exactly once', ({ lane }) => (lane.running = undefined)],
      ['never recurs', ({ lane }) => Object.assign(lane.running?.op ?? {}, { task: 'start' })],
      ['its own call number', ({ state }) => (state.lastCall = 0)],
    ],
  );
});
