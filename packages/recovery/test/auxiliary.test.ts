import { assert, epochMs, resourceId } from '@holdfast/base';
import { readCib } from '@holdfast/cib';
import { checkedServices, readClusterStatus } from '@holdfast/status';
import t from 'tap';
import { deadUnitTreatment } from '@holdfast/recovery';

/** Returns the treatment of a failed start of the first of two units on node a. */
function afterFailedStart(constraints: string): string {
  const states = ['a', 'b'].map(
    (name, index) =>
      `<node_state id="${index + 1}" uname="${name}" in_ccm="true" crmd="online" join="member" expected="member"/>`,
  );
  const read = readCib(`<cib have-quorum="1" validate-with="pacemaker-3.9"><configuration>
    <crm_config/>
    <nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>
    <resources><group id="shop">
      <meta_attributes id="meta"><nvpair id="check" name="service-check" value="8080"/></meta_attributes>
      <primitive id="worker" class="systemd" type="worker"/>
      <primitive id="web" class="systemd" type="web"/>
    </group></resources>
    <constraints>${constraints}</constraints>
  </configuration><status>${states.join('')}</status></cib>`);
  assert(read.ok, 'the CIB is valid');
  const cluster = readClusterStatus(read.value.cib, epochMs(0));
  const [self] = cluster.nodes;
  assert(self !== undefined, 'the cluster has nodes');
  const executor = { lanes: new Map(), warnings: new Map() };
  const situation = { cluster, self, services: checkedServices(cluster), executor };
  return deadUnitTreatment(situation, { resource: resourceId('worker'), task: 'start' }, false, 0)
    .kind;
}

function location(resource: string, node: string, score: string): string {
  return `<rsc_location id="place" rsc="${resource}" node="${node}" score="${score}"/>`;
}

void t.test('a failed start is reported while another node is eligible', (t) => {
  t.equal(afterFailedStart(''), 'report');
  t.equal(afterFailedStart(location('shop', 'b', '-100')), 'report');
  t.end();
});

void t.test('the rest of the group starts if the unit is banned from the other node', (t) => {
  t.equal(afterFailedStart(location('shop', 'b', '-INFINITY')), 'restart-alone');
  t.equal(afterFailedStart(location('worker', 'b', '-INFINITY')), 'restart-alone');
  t.end();
});
