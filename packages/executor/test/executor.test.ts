import { callId, epochMs, milliseconds } from '@holdfast/base';
import { executorDeadline } from '@holdfast/executor';
import t from 'tap';
import { db, driven, every, op, result, web } from './support.ts';

void t.test('operations on one resource run one at a time, in order', (t) => {
  const { ask, exit } = driven();
  t.same(ask(op(web, 'start'), 0), ['run web start #1']);
  t.same(ask(op(web, 'stop'), 5), []);
  t.same(exit(1, 0, 900), ['report web start done 0', 'run web stop #2']);
  t.end();
});

void t.test('operations queued in an old view are refused, and running ones may finish', (t) => {
  const { ask, exit, send, tick } = driven();
  ask(every(web, 1000), 0);
  exit(1, 0, 10);
  ask(op(web, 'stop'), 20);
  ask(op(web, 'start'), 30);
  ask(every(db, 500), 40);
  t.same(send({ kind: 'refuse-waiting' }, 50), ['refused web start']);
  t.same(exit(2, 0, 60), ['report web stop done 0'], 'no further operation starts');
  t.same(exit(3, 0, 70), ['report db monitor done 0']);
  t.same(tick(570), ['run db monitor #4'], 'recurring operations resume when time advances again');
  t.end();
});

void t.test('the timeout of a postponed agent restarts, up to a limit', (t) => {
  const { ask, send, tick } = driven();
  const timeoutMs = milliseconds(20_000);
  ask(op(web, 'start', { timeoutMs }), 0);
  for (const at of [10_000, 20_000, 30_000])
    t.same(send({ kind: 'postponed', call: callId(1) }, at), []);
  t.same(tick(49_999), []);
  t.match(tick(50_000)[0], /^kill/);

  const other = driven();
  other.ask(op(db, 'start', { timeoutMs }), 0);
  for (let at = 1000; at < 65_000; at += 1000)
    other.send({ kind: 'postponed', call: callId(1) }, at);
  t.match(other.tick(65_000)[0], /^kill/, 'the agent is killed before the DC gives up on it');
  t.end();
});

void t.test('operations on different resources run concurrently', (t) => {
  const { ask } = driven();
  t.same(ask(op(web, 'start'), 0), ['run web start #1']);
  t.same(ask(op(db, 'start'), 0), ['run db start #2']);
  t.end();
});

void t.test('a recurring monitor is due one interval after it finishes', (t) => {
  const { state, ask, exit, tick } = driven();
  ask(every(web, 10_000), 0);
  t.same(exit(1, 0, 3000), ['report web monitor done 0']);
  t.equal(
    executorDeadline(state),
    13_000,
    'the time between starts is the interval plus the run time',
  );
  t.same(tick(12_999), []);
  t.same(tick(13_000), ['run web monitor #2']);
  t.same(exit(2, 0, 13_100), [], 'an unchanged result is not reported');
  t.end();
});

void t.test('a recurring monitor is reported when rc or status changes, and only then', (t) => {
  const { state, ask, exit, send, tick } = driven();
  ask(every(web, 1000), 0);
  const told: string[][] = [exit(1, 0, 0)];
  const codes = [0, 1, 1, 7, 0];
  codes.forEach((rc, index) => {
    tick(executorDeadline(state) ?? 0);
    told.push(exit(index + 2, rc, (index + 1) * 1000));
  });
  tick(executorDeadline(state) ?? 0);
  told.push(
    send({ kind: 'exited', call: callId(7), result: result(0, { status: 'not-installed' }) }, 6000),
  );
  t.same(told, [
    ['report web monitor done 0'],
    [],
    ['report web monitor done 1'],
    [],
    ['report web monitor done 7'],
    ['report web monitor done 0'],
    ['report web monitor not-installed 0'],
  ]);
  t.equal(executorDeadline(state), 7000, 'the monitor is rescheduled regardless of its result');
  t.end();
});

void t.test('an operation that times out is killed and reported once', (t) => {
  const { effects, ask, exit, tick } = driven();
  ask(op(db, 'monitor'), 500);
  exit(1, 0, 600);
  ask(op(web, 'start', { timeoutMs: milliseconds(90_000) }), 1000);
  ask(op(web, 'stop'), 1001);
  t.same(tick(90_999), []);
  const [kill, told, report] = effects({ kind: 'tick' }, 91_000);
  t.match(kill, { kind: 'kill', call: 2 });
  t.match(told, { kind: 'note', event: 'operation-timed-out' });
  t.match(report, {
    kind: 'report',
    result: { rc: 1, status: 'timed-out', execMs: 90_000, reason: /within 1m30s/ },
  });
  t.match(
    report,
    { result: { startedAt: epochMs(1_000_500) } },
    'the start time is based on the wall clock of the previous run',
  );
  t.same(
    exit(2, 0, 91_010),
    ['run web stop #3'],
    'the exit is not reported, and unblocks the resource',
  );
  t.end();
});

void t.test('an unkillable agent blocks only its own resource until it exits', (t) => {
  const { state, ask, exit, tick } = driven();
  ask(op(web, 'start'), 0);
  tick(20_000);
  t.same(ask(op(web, 'stop'), 20_001), []);
  t.same(tick(25_000), ['note will-not-die']);
  t.equal(executorDeadline(state), undefined, 'logged only once');
  t.same(ask(op(db, 'start'), 60_000), ['run db start #2']);
  t.same(exit(1, 0, 70_000), ['run web stop #3']);
  t.end();
});

void t.test(
  'a timeout of 0 means the interval for a recurring operation, otherwise no limit',
  (t) => {
    const { state, ask } = driven();
    ask(op(web, 'start', { timeoutMs: milliseconds(0) }), 0);
    t.equal(executorDeadline(state), undefined);
    ask(every(db, 7000, { timeoutMs: milliseconds(0) }), 0);
    t.equal(executorDeadline(state), 7000);
    t.end();
  },
);

void t.test('a canceled monitor does not run again', (t) => {
  const { state, ask, send, effects, exit } = driven();
  const cancel = {
    kind: 'cancel',
    resource: web,
    task: 'monitor',
    intervalMs: milliseconds(10_000),
    userData: 'asked-by',
  } as const;
  ask(every(web, 10_000), 0);
  t.same(send(cancel, 50), ['kill #1', 'report web monitor cancelled 0']);
  t.same(exit(1, 0, 60), []);
  t.equal(executorDeadline(state), undefined);
  const [report] = effects(cancel, 70);
  t.match(
    report,
    {
      kind: 'report',
      op: { resource: 'web', userData: 'asked-by' },
      result: { status: 'cancelled' },
    },
    'the cancellation is reported even if there was no monitor',
  );
  t.equal(state.lanes.size, 0, 'no state is kept');
  t.end();
});

void t.test('a queued monitor is canceled without a kill', (t) => {
  const { ask, send, exit } = driven();
  ask(op(web, 'start'), 0);
  ask(every(web, 10_000), 1);
  const cancel = { resource: web, task: 'monitor', intervalMs: milliseconds(10_000), userData: '' };
  t.same(send({ kind: 'cancel', ...cancel }, 2), ['report web monitor cancelled 0']);
  t.same(exit(1, 0, 3), ['report web start done 0']);
  t.end();
});

void t.test(
  'an operation that changes a resource cancels its monitors; a probe or reload does not',
  (t) => {
    for (const task of ['stop', 'start', 'promote', 'demote', 'migrate_to']) {
      const { ask, exit } = driven();
      ask(every(web, 10_000), 0);
      exit(1, 0, 10);
      t.same(ask(op(web, task), 5000), ['note recurring-ended', `run web ${task} #2`]);
      exit(2, 0, 5100);
      t.same(
        ask(op(web, 'monitor'), 60_000),
        ['run web monitor #3'],
        'no recurring monitor became due',
      );
    }
    const { state, ask, exit } = driven();
    ask(every(web, 10_000), 0);
    exit(1, 0, 10);
    ask(op(web, 'monitor'), 20);
    exit(2, 0, 30);
    t.equal(executorDeadline(state), 10_010);
    t.end();
  },
);

void t.test('a stop kills the running monitor and starts only after it has exited', (t) => {
  const { ask, exit } = driven();
  ask(every(web, 10_000), 0);
  t.same(
    ask(op(web, 'stop'), 5),
    ['kill #1', 'note recurring-ended', 'report web monitor cancelled 0'],
    'a caller that has no result yet gets a report',
  );
  t.same(exit(1, 0, 8), ['run web stop #2']);
  t.end();
});

void t.test(
  'a one-time operation and a monitor take turns, and missed ticks do not accumulate',
  (t) => {
    const { ask, exit, tick } = driven();
    ask(every(web, 1000), 0);
    exit(1, 0, 10);
    ask(op(web, 'monitor', { userData: 'probe' }), 500);
    tick(1010);
    tick(9000);
    t.same(exit(2, 0, 9000), ['report web monitor done 0', 'run web monitor #3']);
    t.same(exit(3, 0, 9010), []);
    t.same(tick(10_009), [], 'one run replaces all missed ticks');
    t.same(tick(10_010), ['run web monitor #4']);
    t.end();
  },
);

void t.test('resending a recurring operation replaces the previous one', (t) => {
  const { state, ask, exit, effects } = driven();
  ask(every(web, 10_000), 0);
  exit(1, 0, 10);
  t.same(
    ask(every(web, 10_000, { userData: 'second' }), 100),
    ['run web monitor #2'],
    'if idle, it runs immediately',
  );
  t.same(
    ask(every(web, 10_000, { userData: 'third' }), 110),
    [],
    'if running, no second process starts',
  );
  const [report] = effects({ kind: 'exited', call: callId(2), result: result(0) }, 120);
  t.match(report, { op: { userData: 'third' } }, 'the result is reported although it is unchanged');
  t.equal(executorDeadline(state), 10_120, 'there is only one timer');
  t.same(ask(every(web, 10_000, { parameters: { port: '80' } }), 200), ['run web monitor #3']);
  t.same(
    ask(every(web, 10_000, { parameters: { port: '81' } }), 210),
    ['kill #3'],
    'a run with different parameters is killed',
  );
  t.same(exit(3, 0, 220), ['run web monitor #4']);
  t.same(exit(4, 0, 230), ['report web monitor done 0']);
  t.same(
    ask(every(web, 30_000), 300),
    ['run web monitor #5'],
    'a different interval is a different operation',
  );
  t.end();
});

void t.test('a start delay blocks the queue once, and a stop cancels it', (t) => {
  const { state, ask, exit, tick } = driven();
  ask(every(web, 10_000, { startDelayMs: milliseconds(30_000) }), 0);
  t.same(ask(op(web, 'monitor'), 10), []);
  t.equal(executorDeadline(state), 30_000);
  t.same(tick(30_000), ['run web monitor #1']);
  exit(1, 0, 30_100);
  exit(2, 0, 30_200);
  t.equal(executorDeadline(state), 40_100, 'the delay applies only to the first run');
  const other = driven();
  other.ask(every(web, 10_000, { startDelayMs: milliseconds(30_000) }), 0);
  t.same(other.ask(op(web, 'stop'), 50).at(-1), 'run web stop #1');
  t.end();
});

void t.test('a stop uses the parameters the resource was started with', (t) => {
  const { ask, effects } = driven();
  const old = { ip: '10.0.0.1', CRM_meta_timeout: '1' };
  ask(op(web, 'start', { parameters: old }), 0);
  effects({ kind: 'exited', call: callId(1), result: result(0) }, 5);
  const stop = op(web, 'stop', { parameters: { ip: '10.0.0.2', CRM_meta_timeout: '2' } });
  t.match(effects({ kind: 'execute', op: stop }, 10)[0], {
    op: { parameters: { ip: '10.0.0.1', CRM_meta_timeout: '2' } },
  });
  effects({ kind: 'exited', call: callId(2), result: result(0) }, 15);
  t.match(
    effects({ kind: 'execute', op: stop }, 20)[0],
    { op: { parameters: { ip: '10.0.0.2' } } },
    'the start parameters are discarded after a stop',
  );
  t.end();
});

void t.test('the parameters of a failed start are not remembered', (t) => {
  const { ask, effects } = driven();
  ask(op(web, 'start', { parameters: { ip: '1' } }), 0);
  effects({ kind: 'exited', call: callId(1), result: result(1) }, 5);
  const [run] = effects({ kind: 'execute', op: op(web, 'stop', { parameters: { ip: '2' } }) }, 10);
  t.match(run, { op: { parameters: { ip: '2' } } });
  t.end();
});

void t.test('a start with an interval runs once, and this is logged', (t) => {
  const { state, ask, exit } = driven();
  const start = op(web, 'start', { intervalMs: milliseconds(5000) });
  t.same(ask(start, 0), ['note interval-ignored', 'run web start #1']);
  t.same(exit(1, 0, 5), ['report web start done 0']);
  t.equal(executorDeadline(state), undefined);
  t.end();
});
