import { formatXml } from '@holdfast/cib';
import t from 'tap';
import { callTool } from './call.js';
import { oneCluster, xmlOf } from './one-cluster.js';

const CIB = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/><resources>
<primitive id="web" class="ocf" provider="heartbeat" type="nginx"/>
<clone id="pings"><primitive id="ping" class="ocf" provider="pacemaker" type="ping"/></clone>
</resources><constraints/></configuration><status/></cib>`;

void t.test('a resource is deleted only if it has the given type', (t) => {
  const cluster = oneCluster(xmlOf(CIB));
  const run = (words: string): unknown => callTool(`crm_resource ${words}`, cluster.answers);
  const untyped = { code: 105, stderr: /You need to specify a resource type with -t/ };
  t.match(run('-D -r web'), untyped);
  const other = { code: 0, stderr: 'web is a primitive, not a group: nothing was deleted\n' };
  t.match(run('-D -r web -t group'), other);
  t.match(formatXml(cluster.cib), '<primitive id="web"');
  t.match(run('--delete -r web -t primitive'), { code: 0, stderr: '' });
  t.notMatch(formatXml(cluster.cib), '<primitive id="web"');
  t.match(formatXml(cluster.cib), '<clone id="pings"');
  t.match(run('-D -r web -t primitive'), { code: 105 });
  t.end();
});
