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
  t.same(await outcome, { code: 1, output: 'the query was canceled' });
});
