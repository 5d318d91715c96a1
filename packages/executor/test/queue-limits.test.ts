/** The limit on the executor's queue, and its view of the operations. */
import { instant, milliseconds } from '@holdfast/base';
import { executorView } from '@holdfast/executor';
import t from 'tap';
import { OPERATION_QUEUE_MAX } from '#src/accept.js';
import { driven, every, op, web } from './support.ts';

void t.test('the queue is bounded, and excess operations are reported as errors', (t) => {
  const { ask } = driven();
  ask(op(web, 'start'), 0);
  for (let index = 0; index < OPERATION_QUEUE_MAX; index += 1)
    t.same(ask(op(web, 'monitor'), 1), []);
  t.same(ask(op(web, 'monitor'), 2), ['report web monitor error 1']);
  t.end();
});

void t.test('the view lists running, queued and recurring operations', (t) => {
  const { state, ask, exit, tick } = driven();
  ask(every(web, 10_000), 0);
  exit(1, 0, 100);
  ask(op(web, 'monitor', { timeoutMs: milliseconds(50) }), 200);
  ask(op(web, 'notify'), 210);
  t.same(executorView(state, instant(1100)), [
    {
      resource: 'web',
      running: { call: 2, task: 'monitor', intervalMs: 0, isKilled: false },
      waiting: ['notify'],
      recurring: [{ task: 'monitor', intervalMs: 10_000, nextInMs: 9000 }],
    },
  ]);
  tick(1200);
  t.equal(executorView(state, instant(1200))[0]?.running?.isKilled, true);
  t.end();
});
