import { callId, milliseconds } from '@holdfast/base';
import t from 'tap';
import { driven, op, web } from './support.ts';

void t.test("a unit's own timeout applies only within the limit that the DC has granted", (t) => {
  for (const [limit, killAt] of [
    [{}, 20_000],
    [{ timeoutLimitMs: milliseconds(60_000) }, 60_000],
    [{ timeoutLimitMs: milliseconds(600_000) }, 90_000],
  ] as const) {
    const { ask, send, tick } = driven();
    ask(op(web, 'stop', { timeoutMs: milliseconds(20_000), ...limit }), 0);
    send({ kind: 'own-timeout', call: callId(1), timeoutMs: milliseconds(90_000) }, 100);
    t.same(tick(killAt - 1), []);
    t.match(tick(killAt)[0], /^kill/);
  }
  t.end();
});
