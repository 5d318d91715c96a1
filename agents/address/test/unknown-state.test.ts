/** Output of `ip` that is empty or cut off shows nothing about the address. */
import { agent } from '@holdfast/address';
import { createAgentTestHost } from '@holdfast/agent/test-host';
import t from 'tap';

void t.test('only a recurring monitor survives output that is not understood', async (t) => {
  for (const output of ['', '[{"ifname":"lo"},{"ifna']) {
    const host = createAgentTestHost({ run: () => output });
    const perform = (task: string, CRM_meta_interval: string) =>
      agent.perform(
        { task, resource: 'vip', parameters: { ip: '10.0.0.9', CRM_meta_interval } },
        host,
      );
    t.match(await perform('monitor', '10000'), {
      code: 0,
      warnings: [{ code: 'monitor-unknown' }],
    });
    t.match(await perform('monitor', '0'), { code: 1 });
    t.match(await perform('stop', '0'), { code: 1 });
  }
});
