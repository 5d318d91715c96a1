/** A primary whose server has failed gives up its score only to a standby that can be promoted. */
import { createAgentTestHost } from '@holdfast/agent/test-host';
import { agent } from '@holdfast/postgres';
import t from 'tap';

const RECORD = ['haone', 'hatwo']
  .map(
    (node) =>
      `<node uname="${node}"><nvpair name="postgres-db-data" value="complete"/><nvpair name="postgres-db-system" value="77"/></node>`,
  )
  .join('');

async function yieldsTo(report: string): Promise<boolean> {
  const host = createAgentTestHost({
    node: 'haone',
    run: ([program]) => (program === 'cibadmin' ? `<nodes>${RECORD}</nodes>` : undefined),
  });
  const roles = { haone: 'primary 1', hatwo: 'standby' };
  host.nodeAttributes.set('postgres-db', new Map(Object.entries(roles)));
  host.nodeAttributes.set('postgres-db-report', new Map([['hatwo', report]]));
  host.nodeAttributes.set('master-db', new Map([['haone', '101000']]));
  const meta = { CRM_meta_on_node: 'haone', CRM_meta_interval: '3000' };
  const parameters = { pgdata: '/srv/db/main', bindir: '/pg', ...meta };
  await agent.perform({ task: 'monitor', resource: 'db', parameters }, host);
  return host.nodeAttributes.get('master-db')?.has('haone') !== true;
}

void t.test("a failed primary yields only to a copy of the cluster's database", async (t) => {
  t.ok(await yieldsTo('system=77'));
  t.notOk(await yieldsTo('system=88 origin=blank'), 'a blank database');
  t.notOk(await yieldsTo('system=88'), 'another database, or a blank one that is running');
});
