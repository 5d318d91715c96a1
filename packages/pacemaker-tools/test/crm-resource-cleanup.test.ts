/** Tests that `crm_resource --refresh` returns once the cluster has probed the resource again. */
import { ok } from '@holdfast/base';
import t from 'tap';
import { callTool, type Ended } from './call.js';
import { oneCluster, xmlOf } from './one-cluster.js';

const HISTORY = `<lrm_resource id="web" class="ocf" provider="heartbeat" type="nginx"><lrm_rsc_op id="web_last_0"
operation_key="web_start_0" operation="start" transition-key="1:1:0:u" call-id="6" rc-code="0" op-status="0" interval="0"/>
</lrm_resource>`;
const PROBED = HISTORY.replace('1:1:0:u', '1:2:7:u').replace('web_start_0', 'web_monitor_0');
const CIB = `<cib have-quorum="1" dc-uuid="2"><configuration><crm_config/>
<nodes><node id="1" uname="node1"/><node id="2" uname="node2"/></nodes>
<resources><primitive id="web" class="ocf" provider="heartbeat" type="nginx"/></resources><constraints/></configuration><status>
<node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="1"><lrm_resources>
${HISTORY}</lrm_resources></lrm></node_state>
<node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member"/></status></cib>`;

/**
 * Refreshes `web`. The cleanup removes its history, and the probe result appears after `probedAfter` polling
 * intervals.
 */
function refreshWeb(cib: string, probedAfter = Infinity): Ended & { readonly rests: number } {
  const cluster = oneCluster(xmlOf(cib));
  let rests = 0;
  const ended = callTool('crm_resource --refresh -r web', {
    ...cluster.answers,
    // A node that is not the DC reports this state.
    'cluster.status': () => ok({ controller: 'idle' } as never),
    'resource.cleanup': () => {
      cluster.cib = xmlOf(cib.replace(HISTORY, ''));
      return ok({ version: '0.1.0', storedOn: [], durable: true, warnings: [] });
    },
    'time.wait': ({ ms }) => {
      rests += 1;
      if (rests === probedAfter) cluster.cib = xmlOf(cib.replace(HISTORY, PROBED));
      return { nowMs: Date.UTC(2026, 10, 23, 22, 17, 30) + ms * rests };
    },
  });
  return { ...ended, rests };
}

void t.test('the refresh waits for a DC that is slow to schedule', (t) => {
  const { rests, stdout } = refreshWeb(CIB, 40);
  t.equal(rests, 40);
  t.match(stdout, 'Waiting for 1 reply from the controller\n... got reply (done)\n');
  t.end();
});

void t.test('the refresh does not wait for a resource that is never probed', (t) => {
  const online = 'in_ccm="true" crmd="online"';
  const noProbes = `<crm_config><cluster_property_set id="o">
    <nvpair id="o-p" name="enable-startup-probes" value="false"/></cluster_property_set></crm_config>`;
  const notHere = `<constraints>
    <rsc_location id="l" rsc="web" node="node1" score="0" resource-discovery="never"/></constraints>`;
  const never = {
    'no node is online': CIB.replaceAll(online, 'in_ccm="false" crmd="offline"'),
    'no probes at all': CIB.replace('<crm_config/>', noProbes),
    'not on this node': CIB.replace('<constraints/>', notHere),
  };
  for (const [why, cib] of Object.entries(never)) {
    const { rests, stdout, code } = refreshWeb(cib);
    t.equal(code, 0, why);
    t.equal(rests, 0, why);
    t.notMatch(stdout, 'got reply', why);
  }
  t.end();
});

void t.test('the refresh waits at most one minute for a hung agent', (t) => {
  const { rests, stdout, code } = refreshWeb(CIB);
  t.equal(code, 0);
  t.equal(rests, 300);
  t.notMatch(stdout, 'got reply');
  t.end();
});
