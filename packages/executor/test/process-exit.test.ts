import { OCF } from '@holdfast/base';
import t from 'tap';
import { driven, every, op, web } from './support.ts';

const EXITED = { kind: 'process-exited', resource: web } as const;

void t.test('the exit of a watched process runs the most frequent monitor at once', (t) => {
  const { ask, exit, send, tick } = driven();
  for (const [index, intervalMs] of [60_000, 10_000].entries()) {
    ask(every(web, intervalMs), 0);
    exit(index + 1, OCF.ok, 0);
  }
  t.same(tick(500), []);
  send(EXITED, 500);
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
