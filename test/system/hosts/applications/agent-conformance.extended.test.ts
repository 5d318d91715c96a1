/** Runs `crm ra test` for ocf:holdfast:compose, which needs a host with a container engine. */
import { missingEngines } from '@holdfast/harness/engines.js';
import t from 'tap';
import { bootProjectHost } from './agent-project.ts';

const PROJECT = 'services: { web: { image: localhost/shop:1, network_mode: host } }\n';

void t.test('the agent follows the OCF rules', { skip: missingEngines() }, async (t) => {
  const { host } = await bootProjectHost(t, 'docker');
  await host.write('/opt/shop/compose.yaml', PROJECT);
  const { code, out } = await host.crm(
    'ra test ocf:holdfast:compose file=/opt/shop/compose.yaml project=shop 2>&1',
  );
  t.equal(code, 0, 'no rule is violated', { out });
});
