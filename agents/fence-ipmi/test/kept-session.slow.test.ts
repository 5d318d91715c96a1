/** Tests the session that the periodic queries share, against the lab's BMC. */
import { setTimeout as sleep } from 'node:timers/promises';
import { hostAgentContext } from '@holdfast/agent';
import { processHost } from '@holdfast/agent/process';
import { eventually } from '@holdfast/base/test/eventually.js';
import { bmcBench, PORT, status, story } from '@holdfast/lab/test/bmc-bench.js';
import t, { type Test } from 'tap';
import { agent } from '#src/agent.js';

async function setUp(t: Test, bmc: Readonly<Record<string, unknown>> = {}, more: object = {}) {
  const bench = await bmcBench(bmc);
  t.teardown(bench.close);
  const clock = { aheadMs: 0 };
  const context = {
    ...hostAgentContext(processHost, {
      env: {},
      stateFolder: '/nonexistent',
      log: () => undefined,
    }),
    monotonicNow: () => performance.now() + clock.aheadMs,
  };
  const given = {
    ip: bench.address,
    ipport: String(PORT),
    username: 'admin',
    password: 'secret',
    ...more,
  };
  const act = async (action: string, other = {}) =>
    (await agent.perform({ ...given, action, ...other }, context)).code;
  const count = (what: string) => story(bench).filter((line) => line.startsWith(what)).length;
  const poll = async (times: number) => {
    for (let done = 0; done < times; done += 1) {
      clock.aheadMs += 10_000;
      t.equal(await act('status', { pcmk_details: 'true' }), 0);
    }
  };
  const settled = (opened: number, closed: number) =>
    eventually(
      `${opened} logins and ${closed} logouts`,
      () => (count('opened') === opened && count('closed') === closed) || story(bench).join(),
    );
  return { bench, act, count, poll, settled };
}

void t.test(
  'periodic queries share a session, which is rechecked and ends with fencing',
  async (t) => {
    const { bench, act, poll, settled } = await setUp(t);
    await poll(1);
    await settled(1, 1);
    await poll(80);
    await settled(3, 2);
    await poll(20);
    await settled(4, 3);
    t.equal(await act('monitor'), 0);
    await settled(5, 4);
    t.equal(await act('status', { pcmk_details: 'true', password: 'other' }), 1);
    t.equal(await act('off'), 0);
    t.equal(bench.power(), 'off');
    await settled(7, 7);
  },
);

void t.test('a session that the BMC has forgotten causes no timeout', async (t) => {
  for (const action of ['off', 'status']) {
    const { act, poll, settled } = await setUp(t, { idleMs: 400 });
    await poll(3);
    await settled(3, 2);
    await sleep(450);
    const startedAt = performance.now();
    t.equal(await act(action, { pcmk_details: 'true' }), 0);
    t.ok(performance.now() - startedAt < 5000, 'shell_timeout is 10 s');
  }
});

void t.test('the last slot of a BMC or of a user is not kept', async (t) => {
  for (const [bmc, user] of [
    [{ sessions: 1 }, {}],
    [{}, { username: 'onlyone', password: 'one' }],
  ] as const) {
    const { bench, count, poll } = await setUp(t, bmc, user);
    await poll(2);
    await eventually('the session is closed', () => count('opened') === count('closed'));
    await poll(3);
    t.equal(count('opened'), count('closed'));
    t.equal(await status(bench, user), 'on', 'another node can log in');
  }
});
