import { parseXml } from '@holdfast/cib';
import t from 'tap';
import { crm } from '../support/crm.js';
import { fakeDaemon } from '../support/fake-daemon.js';
import { valueOf } from '../support/recipe-facts.js';

const CIB = `<cib epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config/><nodes/><resources>
  <primitive id="dns" class="systemd" type="unbound"/></resources><constraints/></configuration><status/></cib>`;

void t.test('an invalid service check does not replace a valid one', async (t) => {
  const daemon = await fakeDaemon(t, valueOf(parseXml(CIB)));
  const meta = (...args: string[]) => crm(daemon, ['resource', 'meta', 'dns', ...args]);
  t.equal((await meta('set', 'service-check', '53')).code, 0);
  t.match(await meta('set', 'service-check', 'udp:53'), { code: 1, err: 'dns://127.0.0.1/NAME' });
  t.equal((await meta('show', 'service-check')).out, '53\n');
});
