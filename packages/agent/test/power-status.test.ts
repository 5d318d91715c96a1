/** The status queries of the power monitor. */
import { defineFenceAgent, type FenceActions, type FenceAgent } from '@holdfast/agent';
import { ok } from '@holdfast/base';
import t from 'tap';
import { world } from './support.ts';

const QUERY = { action: 'status', plug: '1,2', pcmk_details: 'true' };

function agentWith(actions: Partial<FenceActions<object>>): FenceAgent {
  const done = () => Promise.resolve(ok(undefined));
  return defineFenceAgent({
    ...{
      name: 'fence-test',
      version: '1.0.0',
      shortdesc: 'Test',
      longdesc: 'Test',
      parameters: {},
    },
    actions: { set: done, monitor: done, status: () => Promise.resolve(ok('on')), ...actions },
  });
}

void t.test('only a query of the power monitor prints meters and the uptime', async (t) => {
  const agent = agentWith({
    measure: (_, plug) =>
      Promise.resolve(ok({ state: 'on', watts: plug === '1' ? 0.2 : 0, uptimeMs: 5000 })),
  });
  t.same(await agent.perform(QUERY, world()), {
    code: 0,
    output: 'Status: ON\nWatts: 1,0\nUptime: 5000 ms',
  });
  t.same(await agent.perform({ action: 'status', plug: '1' }, world()), {
    code: 0,
    output: 'Status: ON',
  });
});

void t.test('a query of a device that hangs ends as soon as it is canceled', async (t) => {
  const controller = new AbortController();
  const agent = agentWith({ status: () => new Promise(() => undefined) });
  const outcome = agent.perform(QUERY, { ...world(), signal: controller.signal });
  controller.abort();
  t.same(await outcome, { code: 1, output: 'the action was canceled' });
});

void t.test('only an explicit "off" means off', async (t) => {
  const states = ['ON', 'OFF', '', true, false, 0, null, undefined, {}, ['off']];
  const list = () => Promise.resolve(ok([{ plug: '1', name: 'a' }]));
  for (const result of [...states.map(ok), undefined, 'off', { ok: 'no', value: 'off' }]) {
    const agent = agentWith({ list, status: () => Promise.resolve(result as never) });
    for (const action of ['status', 'off', 'reboot'])
      t.match(await agent.perform({ action, plug: '1', power_timeout: '0' }, world()), {
        code: 1,
        output: /must return/,
      });
    t.match(await agent.perform({ action: 'list-status' }, world()), { output: '1,a,unknown' });
  }
  const measuring = (value: unknown) =>
    agentWith({ measure: () => Promise.resolve(ok(value as never)) }).perform(QUERY, world());
  for (const value of [...states, ...states.map((state) => ({ state }))])
    t.match(await measuring(value), { code: 1 });
  for (const watts of ['', false, -0.5, NaN])
    t.same(await measuring({ state: 'on', watts }), { code: 0, output: 'Status: ON' });
});

void t.test('a canceled action sends no command to the next plug and does not retry', async (t) => {
  for (const action of ['off', 'on', 'reboot']) {
    const controller = new AbortController();
    const plugs: string[] = [];
    const set = (_: unknown, plug: string) => {
      plugs.push(plug);
      controller.abort();
      return Promise.resolve(ok(undefined));
    };
    const context = { ...world(), signal: controller.signal };
    t.match(await agentWith({ set, reboot: set }).perform({ action, plug: '1,2' }, context), {
      code: 1,
    });
    t.same(plugs, ['1'], action);
  }
});
