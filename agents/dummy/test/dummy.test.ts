import { checkParameters, describeParameterFault } from '@holdfast/agent';
import { createAgentTestHost } from '@holdfast/agent/test-host';
import { agent } from '@holdfast/dummy';
import t from 'tap';

void t.test('the dummy agent lists its parameters and detects misspelled ones', (t) => {
  t.same(Object.keys(agent.parameters), [
    'state',
    'delay',
    'fail_start_on',
    'fail_stop_on',
    'fail_monitor_on',
  ]);
  const faults = checkParameters(agent, { deley: '1', delay: '1' });
  t.same(faults.map(describeParameterFault), ['unknown parameter deley; did you mean delay?']);
  t.match(agent.metadata(), '<action name="reload-agent" timeout="20s"/>');
  t.end();
});

void t.test(
  'it finds a state file that was created by hand, and leaves other files alone',
  async (t) => {
    const host = createAgentTestHost();
    const perform = async (task: string, parameters: Record<string, string>): Promise<number> =>
      (await agent.perform({ task, resource: 'web', parameters }, host)).code;
    host.fileTexts.set('/run/web', '').set('/etc/hostname', 'haone\n');
    t.equal(await perform('monitor', { state: '/run/web' }), 0);
    t.equal(
      await perform('stop', { state: '/run/web', delay: 'soon' }),
      0,
      'an invalid parameter does not fail a stop',
    );
    for (const [task, code] of Object.entries({ monitor: 7, start: 6, stop: 0 }))
      t.equal(await perform(task, { state: '/etc/hostname' }), code, task);
    t.same([...host.fileTexts], [['/etc/hostname', 'haone\n']]);
  },
);
