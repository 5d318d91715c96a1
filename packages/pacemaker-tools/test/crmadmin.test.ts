/** Tests `crmadmin` as DRBD's handlers use it to check whether a peer is alive (C5.8.4). */
import { ok } from '@holdfast/base';
import { firstChild, readCibElement } from '@holdfast/cib';
import t from 'tap';
import { type Answers, callTool } from './call.js';
import { xmlOf } from './one-cluster.js';

const CIB = `<cib have-quorum="1" dc-uuid="1"><configuration><crm_config/><nodes><node id="1" uname="node1"/>
  <node id="2" uname="node2"/><node id="3" uname="node3"/></nodes><resources/><constraints/></configuration><status>
  <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member"/>
  <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member"/>
  <node_state id="3" uname="node3" in_ccm="false" crmd="offline" join="down" expected="member"/></status></cib>`;

const ANSWERS: Answers = {
  'cib.read': () => {
    const { cib, root } = readCibElement(xmlOf(CIB));
    return ok({ cib, root, configuration: firstChild(root, 'configuration') });
  },
  'cluster.status': () => ok({ controller: 'transition' } as never),
};

void t.test('an unreachable controller is reported as a timeout', (t) => {
  const ask = (node: string): readonly [number, string] => {
    const { code, stdout } = callTool(`crmadmin -S ${node} -t 1000ms`, ANSWERS);
    return [code, stdout];
  };
  t.same(ask('node1'), [0, 'Controller on node1 in state S_TRANSITION_ENGINE: ok\n']);
  t.same(ask('node2'), [0, 'Controller on node2 in state S_NOT_DC: ok\n']);
  t.same(ask('node3'), [124, ''], 'the tool returns immediately, regardless of the timeout');
  t.same(ask('nobody'), [124, '']);
  t.equal(callTool('crmadmin -D', ANSWERS).stdout, 'Designated Controller is: node1\n');
  t.end();
});
