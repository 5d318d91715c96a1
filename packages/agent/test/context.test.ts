/** Tests the data exchanged between the cluster and an action. */
import {
  type Context,
  agentDocumentation,
  defineAgent,
  type Outcome,
  promoted,
  success,
} from '@holdfast/agent';
import { createAgentTestHost } from '@holdfast/agent/test-host';
import t from 'tap';

type Seen = Context<object>;

/** Runs one action of a promotable agent, and returns the context that the action received and its outcome. */
async function seenBy(
  task: string,
  parameters: Readonly<Record<string, string>>,
  act: (context: Seen) => Promise<Outcome> | Outcome = () => success,
): Promise<{ readonly seen: Seen; readonly outcome: Outcome }> {
  const found: Seen[] = [];
  const run = (context: Seen): Promise<Outcome> | Outcome => {
    found.push(context);
    return act(context);
  };
  const one = { timeout: '20s', run };
  const agent = defineAgent({
    ...{ name: 'db', provider: 'test', version: '1', shortdesc: 'S', longdesc: 'L' },
    parameters: {},
    actions: { start: one, stop: one, monitor: one, notify: one, migrate_to: one, reload: one },
  });
  const outcome = await agent.perform({ task, resource: 'db', parameters }, createAgentTestHost());
  const [seen] = found;
  if (seen === undefined) throw new Error(`${task} was not performed: ${outcome.reason}`);
  return { seen, outcome };
}

void t.test('a notification lists the operation and the affected instances', async (t) => {
  const { seen } = await seenBy('notify', {
    CRM_meta_on_node: 'haone',
    CRM_meta_notify_type: 'pre',
    CRM_meta_notify_operation: 'promote',
    CRM_meta_notify_active_resource: 'db:0 db:1',
    CRM_meta_notify_active_uname: 'haone hatwo',
    CRM_meta_notify_promote_resource: 'db:1',
    CRM_meta_notify_promote_uname: 'hatwo',
    CRM_meta_notify_stop_resource: ' ',
    CRM_meta_notify_stop_uname: ' ',
    CRM_meta_notify_master_resource: 'db:0',
    CRM_meta_notify_master_uname: 'haone',
    CRM_meta_notify_available_uname: 'haone hatwo',
  });
  t.equal(seen.node, 'haone');
  t.same(seen.notification, { type: 'pre', operation: 'promote' });
  t.same(seen.instances, {
    active: [
      { instance: 'db:0', node: 'haone' },
      { instance: 'db:1', node: 'hatwo' },
    ],
    promoted: [{ instance: 'db:0', node: 'haone' }],
    unpromoted: [],
    start: [],
    stop: [],
    promote: [{ instance: 'db:1', node: 'hatwo' }],
    demote: [],
    nodes: ['haone', 'hatwo'],
  });
});

void t.test('probes, deep monitors and migrations are distinguished', async (t) => {
  const table = [
    { task: 'monitor', given: {}, want: { isProbe: true, checkLevel: 0 } },
    {
      task: 'status',
      given: { CRM_meta_interval: '60000', OCF_CHECK_LEVEL: '20' },
      want: { isProbe: false, checkLevel: 20 },
    },
    { task: 'start', given: {}, want: { isProbe: false, migration: undefined } },
    {
      task: 'migrate_to',
      given: { CRM_meta_migrate_source: 'haone', CRM_meta_migrate_target: 'hatwo' },
      want: { migration: { source: 'haone', target: 'hatwo' } },
    },
  ];
  for (const { task, given, want } of table) t.match((await seenBy(task, given)).seen, want, task);
});

void t.test('attributes and promotion scores are stored per node in the cluster', async (t) => {
  const { outcome } = await seenBy('monitor', { CRM_meta_on_node: 'haone' }, async (context) => {
    const { attributes, promotionScore } = context;
    t.equal(await attributes.get('lsn'), undefined);
    await attributes.set('lsn', 17);
    await attributes.set('lsn', '18', { node: 'hatwo' });
    t.equal(await attributes.get('lsn'), '17');
    t.same(
      [...(await attributes.getAll('lsn'))],
      [
        ['haone', '17'],
        ['hatwo', '18'],
      ],
    );
    await attributes.remove('lsn');
    t.same([...(await attributes.getAll('lsn'))], [['hatwo', '18']]);

    const isPrivate = true;
    await attributes.set('role', 'leads', { isPrivate });
    await attributes.set('role', 'follows', { isPrivate, node: 'hatwo' });
    t.equal(await attributes.get('role', { isPrivate }), 'leads');
    t.equal(await attributes.get('role', { isPrivate, node: 'hatwo' }), 'follows');
    await attributes.remove('role', { isPrivate });
    t.same([...(await attributes.getAll('role'))], [['hatwo', 'follows']]);

    await context.records.set('copy', 'outdated', 'hatwo');
    t.equal(await context.records.get('copy'), undefined);
    t.equal(await context.records.get('copy', 'hatwo'), 'outdated');
    const stored = `holdfast-record-${context.resource}-copy`;
    t.equal(await attributes.get(stored, { node: 'hatwo', lifetime: 'forever' }), 'outdated');
    await context.records.remove('copy', 'hatwo');
    t.equal(await context.records.get('copy', 'hatwo'), undefined);

    t.equal(await promotionScore.get(), undefined);
    await promotionScore.set(100);
    t.equal(await promotionScore.get(), 100);
    t.equal(await promotionScore.get('hatwo'), undefined);
    await promotionScore.remove();
    t.equal(await promotionScore.get(), undefined);
    return promoted;
  });
  t.equal(outcome.code, 8, outcome.reason);
});

void t.test('an action fails with the reason if the cluster is unreachable', async (t) => {
  const agent = defineAgent({
    ...{ name: 'db', provider: 'test', version: '1', shortdesc: 'S', longdesc: 'L' },
    parameters: {},
    actions: {
      start: { timeout: '1s', run: () => success },
      stop: { timeout: '1s', run: () => success },
      monitor: {
        timeout: '1s',
        run: async ({ promotionScore }) => {
          await promotionScore.set(1);
          return success;
        },
      },
    },
  });
  const host = {
    ...createAgentTestHost(),
    run: () =>
      Promise.resolve({ code: 102, stdout: '', stderr: 'not connected\n', failure: undefined }),
  };
  const outcome = await agent.perform({ task: 'monitor', resource: 'db', parameters: {} }, host);
  t.match(outcome, {
    code: 1,
    reason: /--promotion=db --update 1 failed: not connected/,
  });
});

void t.test(
  'ranges, units, unique groups and extra monitors appear in the metadata and documentation',
  (t) => {
    const one = { timeout: '20s', run: () => success };
    const agent = defineAgent({
      ...{ name: 'web', provider: 'test', version: '1', shortdesc: 'A web server', longdesc: 'L' },
      parameters: {
        ip: { type: 'string', required: true, uniqueGroup: 'address', shortdesc: 'Address' },
        port: {
          ...{ type: 'integer', default: 80, minimum: 1, maximum: 65535 },
          ...{ uniqueGroup: 'address', shortdesc: 'Port' },
        },
        cache: { type: 'integer', unit: 'MiB', shortdesc: 'Memory | cache' },
      },
      actions: {
        start: one,
        stop: one,
        promote: one,
        demote: one,
        monitor: {
          ...one,
          interval: '10s',
          role: 'Promoted',
          operations: [
            { interval: '11s', role: 'Unpromoted' },
            { interval: '5min', timeout: '60s', depth: 20 },
          ],
        },
      },
    });
    const metadata = agent.metadata();
    t.match(metadata, '<parameter name="ip" required="1" unique-group="address">');
    t.match(metadata, '<longdesc lang="en">Port. From 1 to 65535.</longdesc>');
    t.match(metadata, '<longdesc lang="en">Memory | cache. In MiB.</longdesc>');
    t.match(metadata, '<action name="monitor" timeout="20s" interval="11s" role="Unpromoted"/>');
    t.match(metadata, '<action name="monitor" timeout="60s" interval="5min" depth="20"/>');
    const page = agentDocumentation(agent);
    t.match(page, '# ocf:test:web\n');
    t.match(page, 'default `80`');
    t.match(page, String.raw`Memory \| cache. In MiB.`);
    t.match(page, '  op monitor interval=5min timeout=60s OCF_CHECK_LEVEL=20\n');
    t.match(page, 'clone my-web-clone my-web meta promotable=true');
    t.end();
  },
);
