/** Tests that `crm node status-attr` shows the effective value and any newer pending one. */
import { emptyCib } from '@holdfast/cib';
import t from 'tap';
import { crm } from '../../support/crm.js';
import { fakeDaemon, withNodes, withStatus } from '../../support/fake-daemon.js';

const STATUS = `<status><node_state id="1" uname="haone"><transient_attributes id="1"><instance_attributes id="s"><nvpair id="s-p" name="pingd" value="100"/></instance_attributes></transient_attributes></node_state></status>`;

const RECORD = { name: 'pingd', delayMs: 5000, isPrivate: false, isUtilization: false };

void t.test('a dampened value is reported along with the effective one', async (t) => {
  const daemon = await fakeDaemon(t, withStatus(withNodes(emptyCib(), 'haone'), STATUS));
  const show = (name: string): ReturnType<typeof crm> =>
    crm(daemon, ['node', 'status-attr', 'haone', 'show', name]);
  daemon.attributes = [{ ...RECORD, values: { haone: '100' } }];
  t.match(await show('pingd'), { code: 0, out: 'scope=status  name=pingd value=100\n', err: '' });
  daemon.attributes = [{ ...RECORD, values: { haone: '0' } }];
  t.match(await show('pingd'), {
    ...{ code: 0, out: 'scope=status  name=pingd value=100\n' },
    err: /pingd is 0; the change takes effect once the attribute has been stable for 5 s/,
  });
  daemon.attributes = [{ ...RECORD, name: 'key', isPrivate: true, values: { haone: 'x' } }];
  t.match(await show('key'), {
    code: 105,
    err: /key is x; the attribute is private and visible only to agents/,
  });
  daemon.attributes = [];
  t.match(await show('key'), { code: 105, err: 'ERROR: haone has no attribute key\n' });
});
