import { OCF } from '@holdfast/base';
import t from 'tap';
import { type Driven, driven, every, op, web } from './support.ts';

const EXITED = { kind: 'process-exited', resource: web } as const;

/** Returns an executor whose 10 s monitor has been running as call 2 since 10,000 ms. */
function monitoring(): Driven {
  const machine = driven();
  machine.ask(every(web, 10_000), 0);
  machine.exit(1, OCF.ok, 0);
  machine.tick(10_000);
  return machine;
}

void t.test('the exit of a watched process runs the most frequent monitor at once', (t) => {
  const { ask, exit, send, tick } = driven();
  for (const [index, intervalMs] of [60_000, 10_000].entries()) {
    ask(every(web, intervalMs), 0);
    exit(index + 1, OCF.ok, 0);
  }
  t.same(tick(500), []);
  t.same(send(EXITED, 500), ['note process-exited']);
  t.same(tick(500), ['run web monitor #3']);
  t.same(exit(3, OCF.ok, 600), [], 'the monitor alone decides');
  t.same(tick(10_599), []);
  t.same(tick(10_600), ['run web monitor #4']);
  t.end();
});

void t.test('without a monitor, the exit of a process has no effect', (t) => {
  const { ask, exit, send, tick } = driven();
  ask(op(web, 'start'), 0);
  exit(1, OCF.ok, 0);
  t.same([...send(EXITED, 500), ...tick(500)], []);
  t.end();
});

void t.test('in maintenance mode and during a stop, the exit of a process has no effect', (t) => {
  const cancel = { ...every(web, 10_000), kind: 'cancel' } as const;
  for (const input of [cancel, { kind: 'execute', op: op(web, 'stop') } as const]) {
    const { exit, send, tick } = monitoring();
    exit(2, OCF.ok, 10_000);
    send(input, 11_000);
    t.same([...send(EXITED, 11_500), ...tick(11_500)], [], input.kind);
  }
  t.end();
});

void t.test('a monitor that may have missed the exit runs once more', (t) => {
  const { exit, send, tick } = monitoring();
  send(EXITED, 10_010);
  t.same(tick(10_010), []);
  t.same(exit(2, OCF.ok, 10_020), []);
  t.same(tick(10_020), ['run web monitor #3']);
  exit(3, OCF.ok, 10_030);
  t.same(tick(20_029), []);
  t.end();
});

void t.test('a monitor that has found the failure does not run once more', (t) => {
  const { exit, send, tick } = monitoring();
  send(EXITED, 10_010);
  t.same(exit(2, OCF.notRunning, 10_020), ['report web monitor done 7']);
  t.same(tick(20_019), []);
  t.end();
});
