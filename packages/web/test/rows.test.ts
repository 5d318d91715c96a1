/** Tests the dashboard's rows for a pair whose address is borrowed. */
import { parseXml } from '@holdfast/cib';
import { liveDownServices, readClusterFromXml } from '@holdfast/crm-status';
import type { ClusterStatus } from '@holdfast/ipc';
import t from 'tap';
import { resourceRows } from '#src/dashboard/views/rows.js';

const AGENT = 'class="ocf" provider="holdfast" type="dummy"';
const started = (id: string): string =>
  `<lrm_resource id="${id}" ${AGENT}><lrm_rsc_op id="${id}_last_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x"/></lrm_resource>`;

const CIB = `<cib have-quorum="1"><configuration><crm_config/>
  <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
  <resources><group id="vips"><primitive id="vip" ${AGENT}/></group><primitive id="db" ${AGENT}/></resources>
  </configuration><status>
  <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/>
  <node_state id="2" uname="n2" in_ccm="false" crmd="offline" join="member" expected="member">
  <lrm><lrm_resources>${started('vip')}${started('db')}</lrm_resources></lrm></node_state></status></cib>`;

void t.test('a borrowed address is shown on its borrower, and is not down', (t) => {
  const cib = parseXml(CIB);
  if (!cib.ok) throw new Error(cib.fault.what);
  const found = readClusterFromXml(cib.value, 0);
  const cluster = {
    ring: { members: [], links: [] },
    loans: [{ resource: 'vip', borrower: 'n1' }],
  } as unknown as ClusterStatus;
  const down = liveDownServices({ cluster, found });
  t.same(
    down.map(({ id }) => id),
    ['db'],
  );
  t.same(
    resourceRows(found, undefined, down, cluster).map(
      ({ id, state, places }) => `${id} ${state} ${places.map(({ node }) => node).join()}`,
    ),
    ['vips borrowed n1', 'vip borrowed n1', 'db lost n2'],
  );
  t.end();
});
