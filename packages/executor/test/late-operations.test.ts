/** Tests operations that time out, and the output of failed agents. */
import { callId, milliseconds } from '@holdfast/base';
import t from 'tap';
import { db, driven, every, op, result, say, web } from './support.ts';

void t.test('a probe that times out is retried once before it is reported', (t) => {
  const { effects, ask, exit, tick } = driven();
  t.same(ask(op(web, 'monitor'), 0), ['run web monitor #1']);
  t.same(ask(op(web, 'start'), 1), []);
  t.same(tick(20_000), ['kill #1', 'note operation-timed-out']);
  t.same(exit(1, 1, 20_010), ['run web monitor #2'], 'the retry runs before queued operations');
  t.same(exit(2, 0, 20_020), ['report web monitor done 0', 'run web start #3']);
  exit(3, 0, 20_030);

  ask(op(db, 'monitor', { timeoutMs: milliseconds(90_000) }), 30_000);
  tick(120_000);
  exit(4, 1, 120_010);
  t.same(tick(165_009), []);
  const late = effects({ kind: 'tick' }, 165_010);
  t.same(late.map(say), ['kill #5', 'note operation-timed-out', 'report db monitor timed-out 1']);
  t.match(late.at(-1), { result: { reason: 'Resource agent did not complete within 1m30s' } });
  t.end();
});

void t.test('a probe that cannot be killed is still reported', (t) => {
  const { ask, tick, exit } = driven();
  ask(op(web, 'monitor'), 0);
  tick(20_000);
  t.same(tick(25_000), ['note will-not-die', 'report web monitor timed-out 1']);
  t.same(exit(1, 1, 90_000), [], 'the probe is not retried');
  t.end();
});

void t.test('a recurring monitor that times out is reported without a retry', (t) => {
  const { ask, tick } = driven();
  ask(every(web, 10_000), 0);
  t.same(tick(20_000), ['kill #1', 'note operation-timed-out', 'report web monitor timed-out 1']);
  t.end();
});

void t.test('with on-fail=block only the agent itself is killed', (t) => {
  const { ask, effects } = driven();
  ask(op(web, 'start', { parameters: { CRM_meta_on_fail: 'block' } }), 0);
  ask(op(db, 'start'), 0);
  const kills = effects({ kind: 'tick' }, 20_000).filter(({ kind }) => kind === 'kill');
  t.same(kills, [
    { kind: 'kill', call: 1, isAlone: true },
    { kind: 'kill', call: 2 },
  ]);
  t.end();
});

void t.test('a stop uses its own trace settings, not those of the start', (t) => {
  const { ask, effects } = driven();
  ask(op(web, 'start', { parameters: { ip: '1', trace_ra: '1', trace_dir: '/tmp/a' } }), 0);
  effects({ kind: 'exited', call: callId(1), result: result(0) }, 5);
  const [run] = effects({ kind: 'execute', op: op(web, 'stop', { parameters: { ip: '2' } }) }, 10);
  t.strictSame(run?.kind === 'run' ? run.op.parameters : undefined, { ip: '1' });
  t.end();
});

void t.test('the output of a failed agent is logged, and only its end if it is long', (t) => {
  const { ask, effects } = driven();
  ask(op(web, 'start'), 0);
  const output = `${'x'.repeat(5000)}disk full\n`;
  const failed = effects({ kind: 'exited', call: callId(1), result: result(1, { output }) }, 5);
  t.match(failed[0], {
    kind: 'note',
    event: 'agent-output',
    text: /^start of web printed: ….*disk full$/,
  });
  ask(op(web, 'monitor'), 10);
  const probe = result(7, { output: 'INFO: not running' });
  t.same(effects({ kind: 'exited', call: callId(2), result: probe }, 15).map(say), [
    'report web monitor done 7',
  ]);
  t.end();
});
