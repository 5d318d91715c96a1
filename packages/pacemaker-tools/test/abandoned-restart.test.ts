/** Tests that a resource is not left stopped if the client that restarts it disconnects. */
import { loopLimit } from '@holdfast/base/test/loop-limit.js';
import { formatXml } from '@holdfast/cib';
import { runTool } from '#src/index.js';
import t from 'tap';
import { oneCluster, xmlOf } from './one-cluster.js';

const CIB = `<cib admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="1"><configuration><crm_config/>
<nodes><node id="1" uname="node1"/></nodes>
<resources><primitive id="web" class="ocf" provider="heartbeat" type="nginx"/></resources><constraints/></configuration><status>
<node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="1"><lrm_resources>
<lrm_resource id="web" class="ocf" provider="heartbeat" type="nginx"><lrm_rsc_op id="web_last_0"
operation_key="web_start_0" operation="start" transition-key="1:1:0:u" call-id="6" rc-code="0" op-status="0" interval="0"/>
</lrm_resource></lrm_resources></lrm></node_state></status></cib>`;

void t.test('the target role is restored when the client disconnects', (t) => {
  const cluster = oneCluster(xmlOf(CIB));
  const steps = runTool({
    program: 'crm_resource',
    words: ['--restart', '-r', 'web'],
    environment: {},
    user: 'root',
    node: { name: 'node1', id: 1 },
    host: 'host1',
    nowMs: 0,
    version: '0.1.0',
  });
  const isStopped = (): boolean => formatXml(cluster.cib).includes('value="Stopped"');
  let step = steps.next();
  let wasStopped = false;
  const withinLimit = loopLimit('the tool exits', 10_000);
  while (withinLimit() && step.done !== true) {
    const { name, params } = step.value;
    if (name === 'time.wait') {
      wasStopped = isStopped();
      // The daemon does the same when the client's socket is closed.
      step = steps.return({ code: 0, stdout: '', stderr: '' });
      continue;
    }
    const answer = cluster.answers[name] as (params: unknown) => unknown;
    step = steps.next(answer(params));
  }
  t.ok(wasStopped);
  t.notOk(isStopped(), formatXml(cluster.cib));
  t.end();
});
