import { assert, epochMs } from '@holdfast/base';
import { readCib } from '@holdfast/cib';
import {
  newFastChecks,
  newServiceChecks,
  stepFastChecks,
  stepServiceChecks,
} from '@holdfast/recovery';
import { checkedServices, readClusterStatus } from '@holdfast/status';
import t from 'tap';

const NODES = ['a', 'b'];
const RUNNING = `<lrm><lrm_resources><lrm_resource id="web" class="systemd" type="web">
  <lrm_rsc_op id="web_last_0" operation_key="web_start_0" transition-key="1:1:0:u" operation="start" call-id="1" rc-code="0" op-status="0" interval="0"/>
</lrm_resource></lrm_resources></lrm>`;

/** Returns the nodes that run the ordinary and the fast check of a hot standby. */
function checkingNodes(inMaintenance: string): { ordinary: string[]; fast: string[] } {
  const nodes = NODES.map(
    (name, index) => `<node id="${index + 1}" uname="${name}"><instance_attributes id="${name}">
      <nvpair id="${name}-m" name="maintenance" value="${name === inMaintenance}"/>
    </instance_attributes></node>`,
  );
  const states = NODES.map(
    (name, index) =>
      `<node_state id="${index + 1}" uname="${name}" in_ccm="true" crmd="online" join="member" expected="member">${RUNNING}</node_state>`,
  );
  const read = readCib(`<cib have-quorum="1" validate-with="pacemaker-3.9"><configuration>
    <crm_config/>
    <nodes>${nodes.join('')}</nodes>
    <resources><clone id="site">
      <meta_attributes id="meta">
        <nvpair id="check" name="service-check" value="8080"/>
        <nvpair id="hot" name="hot-standby" value="true"/>
      </meta_attributes>
      <primitive id="web" class="systemd" type="web"/>
    </clone><primitive id="ip" class="ocf" provider="holdfast" type="address"/></resources>
    <constraints><rsc_colocation id="with" rsc="ip" with-rsc="site" score="INFINITY"/></constraints>
  </configuration><status>${states.join('')}</status></cib>`);
  assert(read.ok, 'the CIB is valid');
  const cluster = readClusterStatus(read.value.cib, epochMs(0));
  const executor = { lanes: new Map(), warnings: new Map() };
  const result = { ordinary: [] as string[], fast: [] as string[] };
  for (const self of cluster.nodes) {
    const situation = { cluster, self, services: checkedServices(cluster), executor, records: [] };
    const input = { kind: 'review', situation } as const;
    if (stepServiceChecks(newServiceChecks(), input, 0).some(({ kind }) => kind === 'check'))
      result.ordinary.push(self.name);
    if (stepFastChecks(newFastChecks(), input, 0).some(({ kind }) => kind === 'check'))
      result.fast.push(self.name);
  }
  return result;
}

void t.test('the maintenance of a node suspends the checks of a clone only on that node', (t) => {
  t.same(checkingNodes(''), { ordinary: NODES, fast: NODES });
  t.same(checkingNodes('a'), { ordinary: ['b'], fast: ['b'] });
  t.same(checkingNodes('b'), { ordinary: ['a'], fast: ['a'] });
  t.end();
});
