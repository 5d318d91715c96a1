import t from 'tap';
import { crm } from '../../support/crm.js';
import { fakeDaemon } from '../../support/fake-daemon.js';

void t.test('ra list warns about broken agents, with the reason', async (t) => {
  const daemon = await fakeDaemon(t);
  daemon.brokenAgents = [{ path: '/etc/holdfast/agents/web.js', reason: 'it exports no agent' }];
  const listed = await crm(daemon, ['ra', 'list', 'ocf']);
  t.equal(listed.code, 0);
  t.match(listed.out, /^Filesystem$/m);
  const warning =
    'WARNING: /etc/holdfast/agents/web.js cannot be used as an agent: it exports no agent\n';
  t.equal(listed.err, warning);
  t.equal((await crm(daemon, ['ra', 'list', 'systemd'])).err, '');
  const info = await crm(daemon, ['ra', 'info', 'ocf:local:web']);
  t.match(
    info.err,
    'ocf:local:web cannot be used: it exports no agent (/etc/holdfast/agents/web.js)',
  );
});
