/** Tests monitors that the agent runner repeats on its own. */
import { callId, milliseconds } from '@holdfast/base';
import { executorDeadline } from '@holdfast/executor';
import t from 'tap';
import { type Driven, driven, every, op, result, web } from './support.ts';

const again = result(0, { isRepeatable: true });

/** Returns an executor with a 10 s monitor that the runner has been repeating since 10,010 ms. */
function repeated(): Driven {
  const machine = driven();
  machine.ask(every(web, 10_000), 0);
  machine.send({ kind: 'exited', call: callId(1), result: again }, 5);
  machine.tick(10_005);
  machine.send({ kind: 'exited', call: callId(2), result: again }, 10_010);
  return machine;
}

void t.test('a monitor is repeated by the runner once its result is unchanged', (t) => {
  const { ask, send, tick, state } = driven();
  ask(every(web, 10_000), 0);
  t.same(send({ kind: 'exited', call: callId(1), result: again }, 5), [
    'report web monitor done 0',
  ]);
  t.same(tick(10_005), ['run web monitor #2']);
  t.same(send({ kind: 'exited', call: callId(2), result: again }, 10_010), [
    'repeat web monitor #2',
  ]);
  t.equal(executorDeadline(state), undefined);
  t.same(tick(90_000), []);
  t.end();
});

void t.test('a changed result is reported, and the executor schedules the monitor again', (t) => {
  const { exit, send, tick } = repeated();
  const runningForMs = milliseconds(30);
  t.same(send({ kind: 'repeat-ended', call: callId(2), runningForMs }, 50_000), []);
  t.same(exit(2, 7, 50_000), ['report web monitor done 7']);
  t.same(tick(59_999), []);
  t.same(tick(60_000), ['run web monitor #3']);
  t.end();
});

void t.test('a repeated monitor that hangs is killed exactly at its timeout', (t) => {
  const { send, state, tick } = repeated();
  const runningForMs = milliseconds(2000);
  send({ kind: 'repeat-ended', call: callId(2), runningForMs }, 52_000);
  t.equal(executorDeadline(state), 70_000);
  t.same(tick(70_000), ['kill #2', 'note operation-timed-out', 'report web monitor timed-out 1']);
  t.end();
});

void t.test('another operation waits until the monitor has finished', (t) => {
  const { ask, exit, send, tick } = repeated();
  t.same(ask(op(web, 'notify'), 50_000), ['end-repeat #2']);
  t.same(tick(50_001), [], 'once');
  const runningForMs = milliseconds(2);
  t.same(send({ kind: 'repeat-ended', call: callId(2), runningForMs }, 50_002), []);
  t.same(exit(2, 0, 50_010), ['run web notify #3']);
  t.same(exit(3, 0, 50_020), ['report web notify done 0']);
  t.same(tick(60_009), []);
  t.same(tick(60_010), ['run web monitor #4']);
  t.end();
});

void t.test('a monitor that is interrupted between two runs keeps its schedule', (t) => {
  const { ask, exit, send, tick } = repeated();
  ask(op(web, 'notify'), 50_000);
  const dueInMs = milliseconds(4000);
  t.same(send({ kind: 'repeat-ended', call: callId(2), dueInMs }, 50_001), ['run web notify #3']);
  exit(3, 0, 50_010);
  t.same(tick(54_000), []);
  t.same(tick(54_001), ['run web monitor #4']);
  t.end();
});

void t.test('a stop cancels a repeated monitor and starts once it is no longer running', (t) => {
  for (const how of ['idle', 'running']) {
    const { ask, exit, send, tick } = repeated();
    t.same(ask(op(web, 'stop'), 50_000), ['kill #2', 'note recurring-ended']);
    const ended = { kind: 'repeat-ended', call: callId(2) } as const;
    const stops = ['run web stop #3'];
    if (how === 'idle') t.same(send({ ...ended, dueInMs: milliseconds(9) }, 50_001), stops);
    else {
      t.same(send({ ...ended, runningForMs: milliseconds(9) }, 50_001), []);
      t.same(exit(2, 1, 50_002), stops);
    }
    exit(3, 0, 50_010);
    t.same(tick(90_000), [], 'the monitor does not run again');
  }
  t.end();
});

void t.test('a monitor that is requested again is reported again', (t) => {
  const { ask, exit, send } = repeated();
  t.same(ask(every(web, 10_000, { userData: 'new' }), 50_000), ['end-repeat #2']);
  t.same(send({ kind: 'repeat-ended', call: callId(2), dueInMs: milliseconds(9) }, 50_001), [
    'run web monitor #3',
  ]);
  t.same(exit(3, 0, 50_010), ['report web monitor done 0']);
  const busy = repeated();
  busy.ask(every(web, 10_000), 50_000);
  busy.send({ kind: 'repeat-ended', call: callId(2), runningForMs: milliseconds(9) }, 50_001);
  t.same(busy.exit(2, 0, 50_010), ['report web monitor done 0'], 'no second monitor is started');
  t.same(busy.tick(60_009), []);
  const changed = { parameters: { ip: 'another' } };
  const other = repeated();
  t.same(
    other.ask(every(web, 10_000, changed), 50_000),
    ['kill #2'],
    'different parameters kill the monitor',
  );
  t.end();
});

void t.test('two monitors of one resource take turns instead of being repeated', (t) => {
  const { ask, send, tick } = repeated();
  t.same(ask(every(web, 11_000), 50_000), ['end-repeat #2']);
  send({ kind: 'repeat-ended', call: callId(2), dueInMs: milliseconds(1000) }, 50_001);
  t.same(send({ kind: 'exited', call: callId(3), result: again }, 50_010), [
    'report web monitor done 0',
  ]);
  t.same(tick(51_001), ['run web monitor #4']);
  t.same(send({ kind: 'exited', call: callId(4), result: again }, 51_010), []);
  t.end();
});
