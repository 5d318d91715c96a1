/** The stop, in a cluster that refuses every change. */
import { OCF } from '@holdfast/agent';
import { createAgentTestHost } from '@holdfast/agent/test-host';
import { agent } from '@holdfast/postgres';
import t from 'tap';

const DATA = '/srv/db/main';
const RESOURCE = 'db';

void t.test('a server that has ended is stopped, whatever the cluster says', async (t) => {
  const host = createAgentTestHost();
  const refused = { code: 1, stdout: '', stderr: 'not in a membership yet', failure: undefined };
  const parameters = { pgdata: DATA, bindir: '/pg', CRM_meta_on_node: 'haone' };
  const outcome = await agent.perform(
    { task: 'stop', resource: RESOURCE, parameters },
    {
      ...host,
      run: (command) =>
        command[0] === 'crm_attribute' ? Promise.resolve(refused) : host.run(command),
    },
  );
  t.match(outcome, { code: OCF.ok });
  t.match(host.logged, [{ text: /not in a membership/ }]);
});
