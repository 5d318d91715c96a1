import t from 'tap';
import { eventually, eventuallyValue } from './eventually.ts';
import { loopLimit } from './loop-limit.ts';

void t.test('a wait returns the first value that is accepted', async (t) => {
  let count = 0;
  t.equal(
    await eventuallyValue(
      'three',
      () => (count += 1),
      (value) => value >= 3,
    ),
    3,
  );
});

void t.test('a wait that expires reports the last value and the context', async (t) => {
  const waiting = eventually('the node joins', () => ({ members: ['haone'] }), {
    timeoutMs: 20,
    describe: () => 'the log',
  });
  await t.rejects(waiting, {
    message: "timed out after 0.02 s: the node joins; last saw: { members: [ 'haone' ] }\nthe log",
  });
});

void t.test('a check that never returns does not hang the wait', async (t) => {
  const waiting = eventually('it answers', () => new Promise(() => undefined), { timeoutMs: 20 });
  await t.rejects(waiting, { message: /it answers; last saw: nothing/ });
});

void t.test('an error in the check ends the wait', async (t) => {
  await t.rejects(
    eventually('it answers', () => Promise.reject(new Error('exited'))),
    { message: 'exited' },
  );
});

void t.test('a loop ends with an error at its limit', (t) => {
  const withinLimit = loopLimit('the queue is empty', 2);
  t.same([withinLimit(), withinLimit()], [true, true]);
  t.throws(withinLimit, { message: 'gave up after 2 iterations: the queue is empty' });
  t.end();
});
