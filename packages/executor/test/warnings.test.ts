/** How the results of operations add and clear the warnings of a resource. */
import { callId, milliseconds, OCF } from '@holdfast/base';
import type { Operation } from '@holdfast/executor';
import t from 'tap';
import { driven, every, op, result, web } from './support.ts';

function scenario() {
  const executor = driven();
  const finish = (ms: number, rc: number, ...codes: readonly string[]): readonly string[] => {
    const warnings = codes.map((code) => ({ code, message: `${code} at ${ms}` }));
    const call = callId(executor.state.lastCall);
    return executor.send({ kind: 'exited', call, result: result(rc, { warnings }) }, ms);
  };
  return {
    ...executor,
    run: (operation: Operation, ms: number, rc: number, ...codes: readonly string[]) => {
      executor.ask(operation, ms);
      finish(ms, rc, ...codes);
    },
    recur: (ms: number, rc: number, ...codes: readonly string[]) => {
      executor.tick(ms);
      return finish(ms, rc, ...codes);
    },
    active: () =>
      (executor.state.warnings.get(web)?.active ?? []).map(
        ({ message, since }) => `${message} since ${since}`,
      ),
  };
}

void t.test('a warning is raised and cleared without a new history entry', (t) => {
  const { run, recur, active } = scenario();
  run(every(web, 1000), 0, OCF.ok);
  t.same(recur(1000, OCF.ok, 'lag'), []);
  recur(2000, OCF.ok, 'lag');
  t.same(active(), ['lag at 2000 since 1000']);
  t.same(recur(3000, OCF.ok), []);
  t.same(active(), []);
  t.end();
});

void t.test('a shallow monitor does not clear the warning of a deep one', (t) => {
  const { run, recur, send, active } = scenario();
  run(op(web, 'start'), 0, OCF.ok, 'deep', 'once');
  run(every(web, 60_000), 10, OCF.ok, 'deep');
  run(every(web, 1000), 20, OCF.ok);
  recur(1020, OCF.ok);
  t.same(active(), ['deep at 10 since 0']);
  const intervalMs = milliseconds(60_000);
  send({ kind: 'cancel', resource: web, task: 'monitor', intervalMs, userData: 'c' }, 1100);
  t.same(active(), [], 'canceling a monitor clears its warnings');
  t.end();
});

void t.test('only certain results clear a warning', (t) => {
  const rows: readonly (readonly [task: string, rc: number, isKept: boolean])[] = [
    ['stop', OCF.ok, false],
    ['stop', OCF.error, true],
    ['monitor', OCF.notRunning, false],
    ['monitor', OCF.error, true],
    ['promote', OCF.ok, false],
    ['migrate_to', OCF.ok, false],
    ['notify', OCF.ok, true],
    ['reload-agent', OCF.ok, true],
  ];
  for (const [task, rc, isKept] of rows) {
    const { run, active } = scenario();
    run(op(web, 'start'), 0, OCF.ok, 'lag');
    run(op(web, task), 10, rc);
    t.equal(active().length, isKept ? 1 : 0, `${task} with exit code ${rc}`);
  }
  t.end();
});

void t.test('the "degraded" exit code is a warning', (t) => {
  const { run, state } = scenario();
  run(every(web, 1000), 0, OCF.degraded);
  t.match(state.warnings.get(web)?.active, [{ code: 'degraded' }]);
  t.end();
});
