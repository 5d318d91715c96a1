/** Tests that a planned switchover waits for the logical slots of PostgreSQL. */
import { awaitLogicalSlots } from '#src/commands/node/slot-loss.js';
import { eventually } from '@holdfast/base/test/eventually.js';
import { changeChild, newXmlElement, withChildren } from '@holdfast/cib';
import t from 'tap';
import { shellFor } from '../../support/crm.js';
import { fakeDaemon } from '../../support/fake-daemon.js';

void t.test('a standby of the primary waits until its slots are synchronized', async (t) => {
  const daemon = await fakeDaemon(t);
  const shell = await shellFor(daemon);
  t.teardown(() => shell.place.shell.client?.close());
  const db = newXmlElement('primitive', {
    id: 'db',
    class: 'ocf',
    provider: 'holdfast',
    type: 'postgres',
  });
  daemon.cib = changeChild(daemon.cib, 'configuration', (configuration) =>
    changeChild(configuration, 'resources', (section) => withChildren(section, [db])),
  );
  const warning = { resource: 'db:0', node: 'haone', code: 'slot-sync', message: 'orders' };
  daemon.status = { ...daemon.status, resourceWarnings: [{ ...warning, sinceMs: 0 }] };
  const changes = (): number =>
    daemon.asked.filter(({ method }) => /^(cib\.change|node\.(standby|attribute))$/.test(method))
      .length;

  const wait = { limitMs: 0, pollMs: 0 };
  t.equal(await awaitLogicalSlots(shell.place.shell, (id) => id === 'db', wait), false);
  t.match(shell.said.err, /db:0 on haone reports: orders; .*crm --force/);
  t.equal(await shell.run('node standby hatwo'), 0, 'the other node need not wait');

  const before = changes();
  const running = shell.run('node standby haone');
  await eventually(
    'the notice',
    () => (shell.said.out + shell.said.err).split('waiting').length > 2,
  );
  t.equal(changes(), before);
  daemon.status = { ...daemon.status, resourceWarnings: [] };
  t.equal(await running, 0);
  t.ok(changes() > before);
});
