import t from 'tap';
import { crm } from '../../support/crm.js';
import { fakeDaemon, withStatus } from '../../support/fake-daemon.js';

const ONLINE =
  '<node_state id="1" uname="haone" in_ccm="true" crmd="online" join="member" expected="member"/>';
const down = (join: string): string =>
  `<node_state id="2" uname="hatwo" in_ccm="false" crmd="offline" join="${join}" expected="${join}"/>`;

void t.test('node show marks a node that has left, is lost, or was never seen', async (t) => {
  const daemon = await fakeDaemon(t);
  const { cib } = daemon;
  for (const peer of [down('down'), down('member'), '']) {
    daemon.cib = withStatus(cib, `<status>${ONLINE}${peer}</status>`);
    t.equal(
      (await crm(daemon, ['node', 'show'])).out,
      'haone(1): member\nhatwo(2): member(offline)\n',
    );
  }
});
