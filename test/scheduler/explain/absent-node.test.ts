/** A node that has left cleanly is still fenced if its history shows an active resource. */
import t from 'tap';
import { assert } from '@holdfast/base';
import { parseXml } from '@holdfast/cib';
import { loosen } from '../tree.ts';
import { checkCluster } from './check.ts';

const CIB = `<cib admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config/>
    <nodes><node id="1" uname="haone"/><node id="2" uname="hatwo"/></nodes>
    <resources>
      <primitive id="pdu" class="stonith" type="fence_dummy"/>
      <primitive id="web" class="ocf" provider="heartbeat" type="Dummy"/>
    </resources>
    <constraints/>
  </configuration>
  <status>
    <node_state id="1" uname="haone" in_ccm="true" crmd="online" join="member" expected="member"/>
    <node_state id="2" uname="hatwo" in_ccm="false" crmd="offline" join="down" expected="down">
      <lrm id="2"><lrm_resources>
        <lrm_resource id="web" class="ocf" provider="heartbeat" type="Dummy">
          <lrm_rsc_op id="web_last_0" operation_key="web_start_0" operation="start"
            call-id="1" rc-code="0" op-status="0" interval="0"/>
        </lrm_resource>
      </lrm_resources></lrm>
    </node_state>
  </status>
</cib>`;

void t.test('the fencing of an absent node with an active resource is explained', (t) => {
  const read = parseXml(CIB);
  assert(read.ok, 'the CIB is XML');
  const lines = checkCluster(loosen(read.value), 1).flatMap((answer) => answer.lines);
  t.ok(lines.some(({ line }) => line.includes('web is thought to be active')));
  t.strictSame(
    lines.filter(({ verdict }) => !verdict.startsWith('true')),
    [],
  );
  t.end();
});
