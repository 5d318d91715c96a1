import { emptyCib } from '@holdfast/cib';
import { cibSectionElements } from '@holdfast/crm-language';
import t from 'tap';
import { crm } from '../../support/crm.js';
import { fakeDaemon, withNodes, withStatus } from '../../support/fake-daemon.js';

void t.test('a lost node is deleted only after confirmation that it is off', async (t) => {
  const daemon = await fakeDaemon(t);
  daemon.status = { ...daemon.status, ring: { ...daemon.status.ring, members: ['haone'] } };
  const stateOf = (join: string, expected: string): string =>
    `<status><node_state id="2" uname="hatwo" in_ccm="false" crmd="offline" join="${join}" expected="${expected}"/></status>`;
  const confirmations = (): number =>
    daemon.asked.filter(({ method }) => method === 'fence.confirm').length;
  daemon.cib = withStatus(daemon.cib, stateOf('member', 'member'));
  const careful = await crm(daemon, ['node', 'delete', 'hatwo']);
  t.match(careful, { code: 107, err: /may still be running.*crm node fence hatwo/ });
  t.match(careful.err, 'repeat the command with --force');
  t.match(JSON.stringify(daemon.cib), 'hatwo');
  t.equal(confirmations(), 0);
  t.match(await crm(daemon, ['--force', 'node', 'delete', 'hatwo']), { code: 0 });
  t.equal(confirmations(), 1);
  daemon.cib = withStatus(withNodes(emptyCib(), 'haone', 'hatwo'), stateOf('down', 'down'));
  t.match(
    await crm(daemon, ['node', 'delete', 'hatwo']),
    { code: 0 },
    'a node that was shut down needs no confirmation',
  );
  t.equal(confirmations(), 1);
  t.notMatch(JSON.stringify(cibSectionElements(daemon.cib, 'nodes')), 'hatwo');
});
